using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi.Login;

/// <summary>The flags and text of a login response.</summary>
internal sealed record LoginReply(int Flags, byte[] Text);

/// <summary>The login phase of one connection (RFC 7143, 6.3), without I/O.</summary>
internal sealed class LoginNegotiation(IscsiOptions options)
{
    private const int SecurityStage = 0;
    private const int OperationalStage = 1;
    private const int FullFeatureStage = 3;
    private const byte Transit = 0x80;
    private const int MaxTextBytes = 32 * 1024;

    private readonly ChapExchange? _chap = options.Chap is { } chap ? new(chap, options.MutualChap) : null;
    private readonly List<byte> _text = [];
    private int? _stage;
    private bool _hasDeclaredLimit;

    public SessionParameters Parameters { get; } = new();

    /// <summary>Gets the initiator's name and ISID; null until the first request is complete.</summary>
    public string? InitiatorPort { get; private set; }

    public bool IsDiscovery { get; private set; }

    public bool IsComplete => _stage == FullFeatureStage;

    private bool IsAuthenticated => _chap is null || _chap.IsComplete;

    /// <exception cref="LoginRefusedException">The login has failed.</exception>
    public LoginReply Step(Pdu request)
    {
        var (stage, next) = ((request.Flags >> 2) & 3, request.Flags & 3);
        var wantsTransit = (request.Flags & Transit) != 0;
        if (request.Header[3] != 0)
            throw new LoginRefusedException(LoginStatus.UnsupportedVersion, "it needs a newer protocol version");
        if (stage > OperationalStage || stage != (_stage ??= stage) || (wantsTransit && (next <= stage || next == 2)))
            throw new LoginRefusedException(LoginStatus.InitiatorError, "its login stages are out of order");

        _text.AddRange(request.Data);
        if (_text.Count > MaxTextBytes)
            throw new LoginRefusedException(LoginStatus.InitiatorError, "its login text is too long");
        if ((request.Flags & Pdu.Continue) != 0)
            return new(stage << 2, []);

        var text = TextKeys.Encode(Answer(request, TextKeys.Parse(_text.ToArray())));
        _text.Clear();
        if (text.Length > PduReader.LoginDataBytes)
            throw new LoginRefusedException(LoginStatus.InitiatorError, "it sent too many keys");
        if (!wantsTransit || !IsAuthenticated)
            return new(stage << 2, text);
        _stage = next;
        return new(Transit | (stage << 2) | next, text);
    }

    private static bool IsOperational(string key) =>
        key is not ("InitiatorName" or "InitiatorAlias" or "TargetName" or "SessionType" or "AuthMethod")
        && !key.StartsWith("CHAP_", StringComparison.Ordinal);

    private List<string> Answer(Pdu request, TextKeys keys)
    {
        List<string> reply = [];
        if (InitiatorPort is null)
            Identify(request, keys, reply);
        if (_stage == SecurityStage)
            Authenticate(keys, reply);
        else if (!IsAuthenticated)
            throw new LoginRefusedException(LoginStatus.AuthenticationFailure, "it did not offer CHAP");

        foreach (var (key, offer) in keys.Pairs.Where(pair => IsOperational(pair.Key)))
        {
            if (Parameters.Negotiate(key, offer) is { } answer)
                reply.Add($"{key}={answer}");
        }

        if (_stage == OperationalStage && !_hasDeclaredLimit)
        {
            _hasDeclaredLimit = true;
            reply.Add($"MaxRecvDataSegmentLength={PduReader.MaxDataBytes}");
        }

        return reply;
    }

    private void Identify(Pdu request, TextKeys keys, List<string> reply)
    {
        if (keys["InitiatorName"] is not { } name || !IscsiName.IsAcceptable(name))
            throw new LoginRefusedException(LoginStatus.MissingParameter, "it sent no valid initiator name");
        InitiatorPort = $"{name.ToLowerInvariant()},i,0x{Convert.ToHexStringLower(request.Header.Slice(8, 6))}";
        if (options.AllowedInitiators.Count > 0 && !options.AllowedInitiators.Any(one => IscsiName.Match(one, name)))
            throw new LoginRefusedException(LoginStatus.AuthorizationFailure, "it is not an allowed initiator");
        if (request.Header.Get16(14) != 0)
            throw new LoginRefusedException(LoginStatus.SessionDoesNotExist, "it tried to continue another session");
        if (keys["SessionType"] is not (null or "Normal" or "Discovery"))
            throw new LoginRefusedException(LoginStatus.SessionTypeNotSupported, "its session type is unknown");

        IsDiscovery = keys["SessionType"] == "Discovery";
        if (IsDiscovery)
            return;
        if (!IscsiName.Match(options.TargetName, keys["TargetName"]))
            throw new LoginRefusedException(LoginStatus.NotFound, "it asked for another target");
        reply.Add($"TargetPortalGroupTag={IscsiOptions.PortalGroupTag}");
    }

    private void Authenticate(TextKeys keys, List<string> reply)
    {
        if (_chap is not null)
            _chap.Step(keys, reply);
        else if (TextKeys.Choose(keys["AuthMethod"], "None") is not null)
            reply.Add("AuthMethod=None");
        else if (keys["AuthMethod"] is not null)
            throw new LoginRefusedException(LoginStatus.AuthenticationFailure, "CHAP is not configured");
    }
}
