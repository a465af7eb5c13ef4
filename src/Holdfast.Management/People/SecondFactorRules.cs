using Holdfast.Contracts.Users;
using OtpNet;

namespace Holdfast.Management.People;

/// <summary>Verifies TOTP codes (RFC 6238: SHA-1, 6 digits, 30 seconds) and recovery codes. Pure.</summary>
internal static class SecondFactorRules
{
    public static bool IsTotp(string code) => Normalize(code) is { Length: 6 } digits && digits.All(char.IsAsciiDigit);

    public static string HashOf(string recoveryCode) => Secrets.HashOf(Normalize(recoveryCode));

    /// <summary>The time step of a code, if that is the current one or next to it.</summary>
    /// <param name="seed">In Base32.</param>
    public static long? StepOf(string seed, string code, DateTimeOffset now) =>
        new Totp(Base32Encoding.ToBytes(seed)).VerifyTotp(
            now.UtcDateTime,
            Normalize(code),
            out var step,
            VerificationWindow.RfcSpecifiedNetworkDelay
        )
            ? step
            : null;

    /// <summary>The factor after a code is used up; null if the code is wrong or was used before.</summary>
    /// <param name="seed">Null for a recovery code.</param>
    public static SecondFactorRecord? Use(SecondFactorRecord factor, string? seed, string code, DateTimeOffset now)
    {
        if (seed is not null)
            return StepOf(seed, code, now) is { } step && step > factor.LastStep
                ? factor with
                {
                    LastStep = step,
                }
                : null;
        var unused = factor.RecoveryCodes.Remove(HashOf(code));
        return unused.Length < factor.RecoveryCodes.Length ? factor with { RecoveryCodes = unused } : null;
    }

    /// <summary>Refuses a sign-in that lacks something, before it uses up a code.</summary>
    public static void RequireComplete(SignIn request, bool hasFactor, bool isRequired)
    {
        if (request.RemoveSecondFactor && (request.NewCode is not null || !hasFactor || isRequired))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "second-factor.not-removable",
                $"The second factor cannot be removed: {WhyNotRemovable()}.",
                "Nothing was changed."
            );
        if (hasFactor && string.IsNullOrWhiteSpace(request.Code))
            throw new HoldfastException(
                ErrorKind.Unauthenticated,
                "session.code-needed",
                "Enter the code from your authenticator app, or a recovery code.",
                "Sign in again and include code."
            );
        if (!hasFactor && isRequired && request.NewCode is null)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "session.enrollment-needed",
                "This cluster requires a second factor, and you have none yet.",
                "Set one up in the console, or with POST /api/v1/session/second-factor."
            );

        string WhyNotRemovable() =>
            !hasFactor ? "you have none"
            : isRequired ? "this cluster requires one"
            : "newCode replaces it";
    }

    // Apps show "123 456", and recovery codes are typed from paper.
    private static string Normalize(string code) =>
        string.Concat(code.Where(letter => letter != '-' && !char.IsWhiteSpace(letter))).ToLowerInvariant();
}
