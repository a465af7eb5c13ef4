namespace Holdfast.Leash.Protocol;

/// <summary>What the leash and the agent both know about the mounts of replicated disks (ADR 160).</summary>
public static class ReplicatedMounts
{
    // A thaw while the disk is still "Failed" would start a data generation, which DRBD reports as a split brain.
    private const string Abort = """
        minor=$(readlink -f "$1")
        minor=${minor#/dev/drbd}
        is() { grep -Eq "^ *$minor: .*$1" /proc/drbd; }
        is ' s.{5}$' || exit 0
        is cs:StandAlone || drbdsetup disconnect $(cat "$2/$minor/endpoints") --force || exit
        is 'ds:(Diskless|Failed)' || drbdsetup detach "$minor" --force || exit
        for _ in $(seq 40); do is ds:Failed || break; sleep 0.05; done
        exec drbdsetup resume-io "$minor"
        """;

    public static bool IsReplicated(string device) =>
        device.StartsWith("/dev/drbd/holdfast/", StringComparison.Ordinal);

    /// <summary>The directory in which the agent describes each DRBD device, by its minor number.</summary>
    public static string DevicesIn(string runDirectory) => Path.GetFullPath(Path.Join(runDirectory, "drbd"));

    /// <summary>
    /// The command that makes all I/O of a frozen device fail. Some pending writes still succeed, so the writers must
    /// have been killed. It leaves a device alone that is not frozen.
    /// </summary>
    /// <param name="devices">See <see cref="DevicesIn"/>.</param>
    public static string[] AbortCommand(string device, string devices) => ["sh", "-c", Abort, "abort", device, devices];
}
