using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Network;

namespace Holdfast.Linux.Iscsi;

/// <summary>Runs a command as root, with additional <c>NAME=value</c> variables. Returns null if it succeeded.</summary>
/// <returns>The command's output, or why it has none.</returns>
public delegate Task<string?> InitiatorCommand(
    string[] command,
    string[] environment,
    CancellationToken cancellationToken
);

/// <summary>
/// Logs in to one LUN with open-iscsi (ADR 91). Each owner has an interface, a record and a session of its own, so
/// its logout never affects another disk or the administrator's sessions.
/// </summary>
/// <param name="owner">Any text that is unique on this machine, such as a resource's name.</param>
public sealed class IscsiInitiator(string owner, InitiatorCommand run, TimeProvider time)
{
    /// <summary>How long a command may take. A login gives up after 15 seconds by default.</summary>
    public static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(45);

    private const string InterfacePrefix = "holdfast-";

    // iscsiadm takes a secret only as an argument, so the shell writes it into the record; printf is a builtin.
    // The target corrects the portal group tag. Of two lines with the same key, the later one counts.
    private const string LoginScript = """
        PATH=/usr/sbin:/usr/bin:/sbin:/bin
        interface=$1 target=$2 portal=$3 directory=$4 user=$5 secret=${CHAP_SECRET-}
        unset CHAP_SECRET
        iscsiadm -m iface -I "$interface" -o new >/dev/null
        iscsiadm -m node -I "$interface" -T "$target" -p "$portal,1" -o new >/dev/null
        record=/etc/iscsi/nodes/$target/$directory,1/$interface
        [ -f "$record" ] || record=/var/lib/iscsi/nodes/$target/$directory,1/$interface
        chmod 600 "$record"
        printf '%s = %s\n' node.startup manual 'node.conn[0].startup' manual node.session.scan manual \
          node.session.nr_sessions 1 node.session.initial_login_retry_max 1 >>"$record"
        if [ "$user" ]; then
          sed -i '/^node\.session\.auth\.\(username\|password\)/d' "$record"
          printf 'node.session.auth.%s = %s\n' authmethod CHAP username "$user" password "$secret" >>"$record"
        fi
        iscsiadm -m node -I "$interface" -T "$target" -p "$portal" --login >/dev/null
        """;

    // A power cut can leave an empty record, which iscsiadm can neither replace nor delete. Another owner's is also
    // empty while it is being written. Exit code 21 means that there is no record.
    private const string LogoutScript = """
        PATH=/usr/sbin:/usr/bin:/sbin:/bin
        interface=$1
        shift
        for session; do iscsiadm -m session -r "$session" --logout >/dev/null; done
        find /etc/iscsi/nodes /var/lib/iscsi/nodes -type f -empty -name "${interface%-*}-*" \
          '(' -name "$interface" -o -mmin +0.1 ')' -delete 2>/dev/null || true
        [ -f "/etc/iscsi/ifaces/$interface" ] || [ -f "/var/lib/iscsi/ifaces/$interface" ] || exit 0
        iscsiadm -m node -I "$interface" -o delete || [ $? = 21 ]
        iscsiadm -m iface -I "$interface" -o delete >/dev/null
        """;

    private static readonly TimeSpan DeviceLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly string _interface =
        InterfacePrefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(owner)).AsSpan(0, 8));

    /// <summary>Gets the block devices that a logout would remove.</summary>
    public IEnumerable<string> Devices => Sessions.SelectMany(session => session.Devices());

    private IEnumerable<InitiatorSession> Sessions =>
        InitiatorSession.All().Where(session => session.Interface == _interface);

    /// <summary>The device of a LUN that Holdfast has logged in to on this machine, for any owner; or null.</summary>
    public static string? FindAny(IscsiLun lun) =>
        DeviceOf(
            lun,
            InitiatorSession.All().Where(one => one.Interface.StartsWith(InterfacePrefix, StringComparison.Ordinal))
        );

    /// <summary>Returns why the portal does not accept a TCP connection; null if it does.</summary>
    public static async Task<string?> WhyUnreachableAsync(
        IscsiLun lun,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        await TcpProbe.ConnectAsync(lun.Host, lun.Port, ConnectLimit, time, cancellationToken) switch
        {
            SocketError.Success => null,
            SocketError.TimedOut => "no response",
            var error => new SocketException((int)error).Message,
        };

    /// <summary>The LUN's device in this owner's session; null without one.</summary>
    public string? Find(IscsiLun lun) => DeviceOf(lun, Sessions);

    /// <summary>Replaces this owner's session, which may be broken or lead elsewhere, and returns the device.</summary>
    /// <exception cref="HoldfastException"><c>iscsi.login-failed</c> or <c>iscsi.lun-missing</c>.</exception>
    public async Task<string> LogInAsync(IscsiLun lun, ChapCredentials? chap, CancellationToken cancellationToken)
    {
        if (chap is not null && !(ChapCredentials.IsValid(chap.User) && ChapCredentials.IsValid(chap.Secret)))
            throw LoginFailed(lun, $"the CHAP user and secret must each have {ChapCredentials.Requirement}");
        string[] arguments = [_interface, lun.Target, lun.Portal, $"{lun.Host},{lun.Port}", chap?.User ?? ""];
        string[] environment = chap is null ? [] : [$"CHAP_SECRET={chap.Secret}"];
        var failure = await LogOutAsync(cancellationToken)
            ?? await run(Shell(LoginScript, arguments), environment, cancellationToken);
        if (failure is not null || Sessions.FirstOrDefault() is not { } session)
            throw LoginFailed(lun, failure ?? "the kernel has no session");

        var scan = Shell("""echo "- - $1" >"$2" """, [$"{lun.Lun}", session.ScanFile]);
        if (await run(scan, [], cancellationToken) is { } unscanned)
            throw LoginFailed(lun, unscanned);

        // The scan has found the unit or not, but its block device appears a little later.
        var begun = time.GetTimestamp();
        while (session.Units(lun.Lun).Any() && time.GetElapsedTime(begun) < DeviceLimit)
        {
            if (Find(lun) is { } device && CanOpen(device))
                return device;
            await Task.Delay(Pause, time, cancellationToken);
        }

        throw new HoldfastException(
            ErrorKind.NotFound,
            "iscsi.lun-missing",
            $"The target {lun.Target} at {lun.Portal} has no disk with LUN {lun.Lun}.",
            "Check the LUN number, and that the target maps it to this initiator."
        );
    }

    /// <summary>Ends this owner's session and deletes its record. Returns why that failed; null if it succeeded.</summary>
    public Task<string?> LogOutAsync(CancellationToken cancellationToken) =>
        run(Shell(LogoutScript, [_interface, .. Sessions.Select(session => session.Id)]), [], cancellationToken);

    private static string? DeviceOf(IscsiLun lun, IEnumerable<InitiatorSession> sessions) =>
        sessions.Where(one => one.Reaches(lun)).SelectMany(one => one.Devices(lun.Lun)).FirstOrDefault();

    // The device file exists before the kernel lets anybody open it.
    private static bool CanOpen(string device)
    {
        try
        {
            File.OpenHandle(device, share: FileShare.ReadWrite).Dispose();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static string[] Shell(string script, string[] arguments) =>
        ["/bin/sh", "-ec", script, "iscsi", .. arguments];

    private static HoldfastException LoginFailed(IscsiLun lun, string cause) =>
        new(
            ErrorKind.Unavailable,
            "iscsi.login-failed",
            $"The login to {lun} failed: {cause.ReplaceLineEndings(" ").Trim().TrimEnd('.')}.",
            "Check that open-iscsi is installed and iscsid runs, the route to the portal, and the CHAP secret."
        );
}
