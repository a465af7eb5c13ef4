using System.Security.Cryptography;
using Holdfast.Blocks.Iscsi.Pdus;

namespace Holdfast.Blocks.Iscsi.Login;

/// <summary>The target's side of one CHAP authentication (RFC 7143, 12.1.3).</summary>
internal sealed class ChapExchange(ChapAccount initiator, ChapAccount? target)
{
    private const string Md5 = "5";
    private const string Sha256 = "7";

    private readonly byte _identifier = (byte)RandomNumberGenerator.GetInt32(256);
    private bool _isChosen;
    private HashAlgorithmName _algorithm;
    private byte[]? _challenge;

    public bool IsComplete { get; private set; }

    /// <summary>Takes the initiator's next message, and adds the answer to <paramref name="reply"/>.</summary>
    public void Step(TextKeys keys, List<string> reply)
    {
        if (!_isChosen)
            ChooseMethod(keys, reply);
        else if (_challenge is null)
            Challenge(keys, reply);
        else if (!IsComplete)
            Verify(keys, reply);
    }

    private static LoginRefusedException Failure(string message) => new(LoginStatus.AuthenticationFailure, message);

    private void ChooseMethod(TextKeys keys, List<string> reply)
    {
        if (TextKeys.Choose(keys["AuthMethod"], "CHAP") is null)
            throw Failure("it did not offer CHAP");
        _isChosen = true;
        reply.Add("AuthMethod=CHAP");
    }

    private void Challenge(TextKeys keys, List<string> reply)
    {
        var code = TextKeys.Choose(keys["CHAP_A"], Md5, Sha256) ?? throw Failure("it offered neither MD5 nor SHA-256");
        _algorithm = code == Md5 ? HashAlgorithmName.MD5 : HashAlgorithmName.SHA256;
        _challenge = RandomNumberGenerator.GetBytes(code == Md5 ? MD5.HashSizeInBytes : SHA256.HashSizeInBytes);
        reply.AddRange($"CHAP_A={code}", $"CHAP_I={_identifier}", $"CHAP_C=0x{Convert.ToHexStringLower(_challenge)}");
    }

    private void Verify(TextKeys keys, List<string> reply)
    {
        var expected = Respond(_identifier, initiator, _challenge!);
        var isCorrect = CryptographicOperations.FixedTimeEquals(expected, TextKeys.ParseBinary(keys["CHAP_R"]));
        if (!isCorrect || keys["CHAP_N"] != initiator.User)
            throw Failure("its CHAP user or secret is wrong");
        if (keys["CHAP_I"] is not null || keys["CHAP_C"] is not null)
            AuthenticateTarget(keys, reply);
        IsComplete = true;
    }

    private void AuthenticateTarget(TextKeys keys, List<string> reply)
    {
        if (target is null)
            throw Failure("it asked for mutual CHAP, which is not configured");
        if (
            TextKeys.ParseNumber(keys["CHAP_I"]) is not (>= 0 and <= 255 and var identifier)
            || TextKeys.ParseBinary(keys["CHAP_C"]) is not { Length: > 0 and <= 1024 } challenge
            || challenge.AsSpan().SequenceEqual(_challenge)
        )
            throw Failure("its CHAP challenge is malformed or repeats the target's");

        var response = Respond((byte)identifier, target, challenge);
        reply.AddRange($"CHAP_N={target.User}", $"CHAP_R=0x{Convert.ToHexStringLower(response)}");
    }

    private byte[] Respond(byte identifier, ChapAccount account, byte[] challenge)
    {
        byte[] message = [identifier, .. account.Secret.Span, .. challenge];
        return CryptographicOperations.HashData(_algorithm, message);
    }
}
