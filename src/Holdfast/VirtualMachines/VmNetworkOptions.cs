using System.CommandLine;
using System.Net;
using Holdfast.Cli.CommandLine;
using Holdfast.Linux.Qemu;

namespace Holdfast.Cli.VirtualMachines;

/// <summary>The options that end a VM's isolation: its network and VNC.</summary>
internal sealed class VmNetworkOptions
{
    private const int MaxInterfaceName = 15;

    /// <summary>The VNC protocol ignores further characters.</summary>
    private const int MaxPasswordLength = 8;

    private readonly Option<string?> _network = Arguments.Text(
        "--network",
        "none, user (NAT through this host) or bridge:NAME. The default is none.",
        "TYPE"
    );

    private readonly Option<string?> _nic = Arguments.Text(
        "--nic",
        "The network card: e1000e or virtio. The default is e1000e.",
        "MODEL"
    );

    private readonly Option<string[]> _cards = new("--card")
    {
        Description = "A further virtio network card with this MAC address, unconnected or on a bridge. Repeatable.",
        HelpName = "MAC[=BRIDGE]",
    };

    private readonly Option<string?> _vnc = Arguments.Text(
        "--vnc",
        "Serve the screen over VNC, such as 127.0.0.1:5900. It needs --vnc-password-file or --no-auth.",
        "ADDRESS:PORT"
    );

    private readonly Option<string?> _vncPasswordFile = Arguments.Text(
        "--vnc-password-file",
        "A file with the VNC password, of at most 8 characters.",
        "FILE"
    );

    private readonly Option<bool> _noAuth = new("--no-auth")
    {
        Description = "Serve VNC without a password. Anyone who can connect controls the VM, also on loopback.",
    };

    public Verb AddTo(Verb command)
    {
        foreach (var option in (Option[])[_network, _nic, _cards, _vnc, _vncPasswordFile, _noAuth])
            command.Add(option);
        return command;
    }

    public VmNetwork? ReadNetwork(Invocation run)
    {
        var nic = VmOptions.Choice<NicModel>(run, _nic);
        return run.Get(_network)?.Split(':') switch
        {
            null or ["none"] => null,
            ["user"] => new(nic, Bridge: null),
            ["bridge", { Length: > 0 and <= MaxInterfaceName } bridge] => new(nic, bridge),
            _ => throw VmOptions.Invalid(run, _network, "Use none, user or bridge:NAME."),
        };
    }

    public IReadOnlyList<VmCard> ReadCards(Invocation run) =>
        (run.Get(_cards) ?? []) is { Length: <= VmCard.MaxCards } cards
            ?
            [
                .. cards.Select(text =>
                    VmCard.Parse(text)
                    ?? throw new UsageException("vm-option", $"--card cannot be '{text}'.", $"Use {VmCard.Form}.")
                ),
            ]
            : throw new UsageException(
                "vm-option",
                $"--card is given more than {VmCard.MaxCards} times.",
                "Name fewer cards."
            );

    public (IPEndPoint? Address, string? Password) ReadVnc(Invocation run)
    {
        var file = run.Get(_vncPasswordFile);
        if (file is not null && !run.Has(_vnc))
            throw BadPassword("--vnc-password-file is set without --vnc.", "Add --vnc.");
        if (run.Get(_vnc) is not { } text)
            return (null, null);
        if (!IPEndPoint.TryParse(text, out var address) || address.Port < VmHardware.FirstVncPort)
            throw VmOptions.Invalid(run, _vnc, "Use an IP address and a port from 5900, such as 127.0.0.1:5900.");
        if (file is not null && run.Get(_noAuth))
            throw BadPassword("--no-auth contradicts --vnc-password-file.", "Remove one of them.");
        if (file is null && !run.Get(_noAuth))
        {
            throw BadPassword(
                $"VNC on {address} would give anyone who can connect control of the VM.",
                "Add --vnc-password-file, or accept that with --no-auth."
            );
        }

        return (address, file is null ? null : ReadPassword(file));
    }

    private static string ReadPassword(string file)
    {
        try
        {
            using var reader = File.OpenText(file);
            var buffer = new char[MaxPasswordLength + 3]; // A line end, and one more to detect a longer password.
            var password = new string(buffer, 0, reader.ReadBlock(buffer)).TrimEnd('\r', '\n');
            return password.Length is > 0 and <= MaxPasswordLength && password.All(one => one is >= ' ' and <= '~')
                ? password
                : throw BadPassword(
                    $"{file} does not contain a valid VNC password.",
                    $"Use 1 to {MaxPasswordLength} printable ASCII characters; VNC supports no more."
                );
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw BadPassword($"{file} cannot be read: {error.Message}", "Correct --vnc-password-file.");
        }
    }

    private static UsageException BadPassword(string message, string hint) => new("vnc-password", message, hint);
}
