using System.Net;
using System.Text;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Machines;

namespace Holdfast.Blocks.Machines;

/// <summary>
/// A command that a restored node repeats after it boots, until it is in its cluster (ADR 92). It uses only the command
/// line, because the node runs the version of Holdfast in its backup.
/// </summary>
public sealed class FirstBoot
{
    public const string Unit = "holdfast-first-boot.service";

    private const string State = "/var/lib/holdfast";
    private const string Work = "/var/lib/holdfast-first-boot";
    private const string Program = "/opt/holdfast/current/holdfast";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    // Failing attempts would take processor time from the starting agent. After the limit, they report its absence.
    private const string AwaitAgent = "for _ in $(seq 120); do test -S /run/holdfast/agent.sock || sleep 1; done";

    // An agent without a store keeps retrying at nice -10. On one slow processor, that would starve the command.
    private const string AboveAgent = "nice -n -15";

    private const int StoreWaitSeconds = 180;

    private const string UnitText = $"""
        [Unit]
        Description=Return this restored node to its Holdfast cluster
        ConditionPathExists={Work}/run
        Wants=holdfast.service
        After=holdfast.service

        [Service]
        WorkingDirectory={Work}
        ExecStart=/bin/sh {Work}/run

        """;

    private readonly string _attempt;
    private readonly Dictionary<string, byte[]> _files;

    private FirstBoot(bool keepsIdentity, string attempt, Dictionary<string, byte[]> files) =>
        (KeepsIdentity, _attempt, _files) = (keepsIdentity, attempt, files);

    /// <summary>Gets whether the node needs the keys in its backup.</summary>
    public bool KeepsIdentity { get; }

    /// <summary>The node creates a new store from a configuration backup, and is its only voter.</summary>
    /// <param name="tokens">The other restored nodes, each with the token that it will <see cref="Join"/> with.</param>
    public static FirstBoot Recover(
        byte[] configuration,
        byte[] clusterKey,
        IReadOnlyDictionary<string, string> tokens
    ) =>
        new(
            keepsIdentity: true,
            $"{AboveAgent} {Program} cluster recover --from backup --cluster-key key --replacements tokens --yes >output 2>&1"
                + " || grep -q recover.not-needed output",
            new()
            {
                ["backup"] = configuration,
                ["key"] = Encoding.ASCII.GetBytes(Convert.ToBase64String(clusterKey)),
                ["tokens"] = Encoding.UTF8.GetBytes(string.Concat(tokens.Select(pair => $"{pair.Key} {pair.Value}\n"))),
            }
        );

    /// <summary>The node joins as a new machine, so the original's certificate stays revoked.</summary>
    public static FirstBoot Join(string node, string address, bool isWitness, string token)
    {
        string[] join = ["node", "join", "--token", "-", "--node", node, "--address", address];
        var command = ShellCommand.Format(isWitness ? [.. join, "--witness"] : join);
        return new(
            keepsIdentity: false,
            $"test -e {State}/node.json || {Program} {command} <token >output 2>&1",
            new() { ["token"] = Encoding.UTF8.GetBytes(token) }
        );
    }

    /// <summary>Delays each attempt until a new store listens. An earlier one only slows the node that creates it.</summary>
    public FirstBoot AwaitingStore(IPEndPoint store) => new(KeepsIdentity, $"{AwaitPort(store)}; {_attempt}", _files);

    /// <summary>A shell command that waits a limited time for a TCP port. Without bash, it ends at once.</summary>
    internal static string AwaitPort(IPEndPoint endpoint) =>
        $"timeout {StoreWaitSeconds} bash -c "
        + $"'until true </dev/tcp/{endpoint.Address}/{endpoint.Port}; do sleep 1; done' 2>/dev/null";

    /// <param name="root">Where the restored root file system is mounted.</param>
    internal void Install(string root, MachineNode node)
    {
        if (!KeepsIdentity)
            MoveAside(root, State);
        else if (node.EtcdDirectory is { } etcd)
            MoveAside(root, etcd);

        var work = Directory.CreateDirectory(RestoredPath.Of(root, Work), OwnerOnly).FullName;
        foreach (var (name, content) in _files)
            File.WriteAllBytes(RestoredPath.Of(work, name), content);
        File.WriteAllText(
            RestoredPath.Of(work, "run"),
            $"{AwaitAgent}\nuntil {_attempt}; do\n  tee /dev/tty0 <output\n  sleep 1\ndone\nrm -r {Work}\nsync\n"
        );

        var wants = Directory.CreateDirectory(RestoredPath.Of(root, "/etc/systemd/system/multi-user.target.wants"));
        File.WriteAllText(RestoredPath.Of(root, $"/etc/systemd/system/{Unit}"), UnitText);
        File.Delete(Path.Join(wants.FullName, Unit));
        File.CreateSymbolicLink(Path.Join(wants.FullName, Unit), $"../{Unit}");
    }

    private static void MoveAside(string root, string path)
    {
        var directory = RestoredPath.Of(root, path);
        if (!Directory.Exists(directory) || !Directory.EnumerateFileSystemEntries(directory).Any())
            return;
        Directory.Move(directory, StaleState.UnusedAsidePath(root, path));
        Directory.CreateDirectory(directory, OwnerOnly);
    }
}
