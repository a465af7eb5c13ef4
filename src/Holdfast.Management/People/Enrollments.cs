using System.Collections.Concurrent;
using System.Security.Cryptography;
using Holdfast.Contracts.Users;
using OtpNet;
using QRCoder;

namespace Holdfast.Management.People;

/// <summary>TOTP keys that users have seen but not yet confirmed with a code. They exist only in memory.</summary>
internal sealed class Enrollments(string cluster, TimeProvider time)
{
    private const int SeedBytes = 20; // RFC 4226, section 4.
    private const int RecoveryCodes = 10;
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);
    private readonly ConcurrentDictionary<string, (string Seed, DateTimeOffset Expires)> _pending = [];

    public Enrollment Begin(string user)
    {
        var seed = Base32Encoding.ToString(RandomNumberGenerator.GetBytes(SeedBytes));
        var expires = time.GetUtcNow() + Lifetime;
        _pending[user] = (seed, expires);
        var uri = new OtpUri(OtpType.Totp, seed, user, $"Holdfast {cluster}").ToString();
        var image = PngByteQRCodeHelper.GetQRCode(uri, QRCodeGenerator.ECCLevel.M, 4);
        return new Enrollment(seed, uri, "data:image/png;base64," + Convert.ToBase64String(image), expires);
    }

    /// <summary>Makes a factor of the user's pending key. The confirming code counts as used.</summary>
    public NewSecondFactor Confirm(string user, string code)
    {
        var now = time.GetUtcNow();
        if (!_pending.TryGetValue(user, out var pending) || pending.Expires <= now)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "second-factor.enrollment-expired",
                "The new key has expired, or the management service was restarted.",
                "Start the setup again, and scan the new QR code."
            );
        var step = SecondFactorRules.StepOf(pending.Seed, code, now)
            ?? throw new HoldfastException(
                ErrorKind.Invalid,
                "second-factor.wrong-code",
                "The code does not match the new key.",
                "Enter the current code, and check the time on your device."
            );
        string[] codes = [.. Enumerable.Range(0, RecoveryCodes).Select(_ => Secrets.MakePassword())];
        var id = RandomNumberGenerator.GetHexString(24, lowercase: true);
        return new(new(user, id, step, [.. codes.Select(SecondFactorRules.HashOf)]), pending.Seed, codes);
    }

    public void End(string user) => _pending.TryRemove(user, out _);
}

internal sealed record NewSecondFactor(SecondFactorRecord Record, string Seed, IReadOnlyList<string> RecoveryCodes);
