using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Holdfast.Blocks.Iscsi;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Iscsi;

/// <summary>The options that say where a target listens and who may log in.</summary>
internal sealed class IscsiAccessOptions
{
    private const int MaxPortals = 16;

    private readonly Option<string[]> _listen = Arguments.Repeated(
        "--listen",
        "An IP address to listen on. The default port is 3260.",
        "ADDRESS:PORT"
    );
    private readonly Option<string?> _iqn = Arguments.Text("--iqn", "The target's iSCSI name.", "NAME");
    private readonly ChapOptions _chap = new("--chap", "that initiators log in with");
    private readonly ChapOptions _mutualChap = new("--mutual-chap", "with which the target authenticates itself");
    private readonly Option<string[]> _initiators = Arguments.Repeated(
        "--allow-initiator",
        "Admit only initiators with these names.",
        "IQN"
    );
    private readonly Option<bool> _noAuth = new("--no-auth")
    {
        Description =
            "Let anyone who can connect read and write the disks without CHAP. "
            + "The default admits only you and root, on loopback.",
    };

    public Verb AddTo(Verb command)
    {
        _listen.DefaultValueFactory = null;
        _listen.Required = _iqn.Required = true;
        Option[] options = [_listen, _iqn, .. _chap.Options, .. _mutualChap.Options, _initiators, _noAuth];
        foreach (var option in options)
            command.Add(option);
        return command;
    }

    public IscsiOptions Read(Invocation run)
    {
        var options = new IscsiOptions(Name(_iqn, run.Get(_iqn)!), [.. run.Get(_listen).Select(Portal).Distinct()])
        {
            AllowedInitiators = [.. run.Get(_initiators).Select(name => Name(_initiators, name))],
            Chap = _chap.Read(run),
            MutualChap = _mutualChap.Read(run),
        };
        if (options.Portals.Count > MaxPortals)
            throw new UsageException("listen-invalid", $"--listen can be given at most {MaxPortals} times.");
        CheckAuthentication(options, run.Get(_noAuth));
        return options with { IsPrivate = options.Chap is null && !run.Get(_noAuth) };
    }

    private static void CheckAuthentication(IscsiOptions options, bool noAuth)
    {
        if (options.Chap is not null && noAuth)
            throw new UsageException("chap-invalid", "--no-auth contradicts --chap-user.", "Remove one of them.");
        if (options.MutualChap is { } mutual && options.Chap?.Secret.Span.SequenceEqual(mutual.Secret.Span) != false)
        {
            throw new UsageException(
                "chap-invalid",
                "--mutual-chap-user needs --chap-user with a different secret.",
                "Use one secret for each direction."
            );
        }

        var exposed = options.Portals.FirstOrDefault(portal => !IPAddress.IsLoopback(portal.Address));
        if (exposed is not null && options.Chap is null && !noAuth)
        {
            throw new UsageException(
                "auth-required",
                $"Anyone who can reach {exposed} could read and write the disks.",
                "Add --chap-user and --chap-secret-file, or accept that with --no-auth."
            );
        }
    }

    private static string Name(Option option, string name) =>
        IscsiName.IsValid(name)
            ? name.ToLowerInvariant()
            : throw new UsageException(
                "iqn-invalid",
                $"{option.Name} '{name}' is not an iSCSI name of at most {IscsiName.MaxLength} characters.",
                "Write it like iqn.2026-01.com.example:disks."
            );

    private static IPEndPoint Portal(string text)
    {
        // .NET reads a bare number, such as a port, as an IPv4 address.
        if (
            !IPEndPoint.TryParse(text, out var portal)
            || (portal.AddressFamily == AddressFamily.InterNetwork && text.Count('.') != 3)
        )
        {
            throw new UsageException(
                "listen-invalid",
                $"--listen '{text}' is not an IP address with an optional port.",
                "Write it like 192.0.2.10:3260 or [2001:db8::10]:3260."
            );
        }

        var hasPort = text.Contains("]:", StringComparison.Ordinal) || text.Count(':') == 1;
        return hasPort ? portal : new(portal.Address, IscsiOptions.DefaultPort);
    }
}
