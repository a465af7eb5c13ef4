using System.Collections.Immutable;
using System.Text;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Postgres.Replicated;

namespace Holdfast.Workers.Postgres;

/// <summary>
/// The data directories that upgrades and rewinds leave beside a member's own. An exchange moves entries, because the
/// account may not be able to rename the directory. Its journal lets any later step finish it.
/// </summary>
internal static class KeptCopies
{
    private const string Prefix = "postgresql-";
    private const double Headroom = 1.1;

    private static readonly string[] NotConfiguration =
    [
        "PG_VERSION",
        "postmaster.",
        "backup_",
        "tablespace_map",
        "current_logfiles",
        "pgsql_tmp",
        MemberFiles.Marker,
    ];

    public static string PathOf(MemberStorage directory, int major, string copyId) =>
        Path.Combine(directory.Side, $"{Prefix}{major}-{copyId[..8]}");

    public static ImmutableArray<KeptCopy> List(string side) =>
        [
            .. from path in MemberStorage.Entries(side)
            where Path.GetFileName(path).StartsWith(Prefix, StringComparison.Ordinal)
            where File.Exists(Path.Combine(path, "PG_VERSION"))
            let marker = MemberMarker.Read(Path.Combine(path, MemberFiles.Marker))
            where marker is { SystemId: not null, CopyId: not null }
            orderby Directory.GetLastWriteTimeUtc(path) descending
            select new KeptCopy(path, MemberPrograms.MajorOf(path), marker.SystemId!, marker.CopyId!),
        ];

    /// <summary>Why a copy cannot be set aside by renaming its entries; null if it can.</summary>
    public static string? WhyImmovable(MemberStorage directory) =>
        MemberStorage.Entries(directory.PathOf("pg_tblspc")).Length > 0 ? "it has tablespaces"
        : new DirectoryInfo(directory.Wal).LinkTarget is not null || MountOf(directory.Wal) != MountOf(directory.Data)
            ? "its pg_wal is a link or a mount point"
        : MountOf(directory.Data) != MountOf(directory.Side) ? "it is a mount point"
        : null;

    /// <summary>Why no second copy can be made and exchanged for the present one; null if it can.</summary>
    public static string? WhyNoSecondCopy(MemberStorage directory)
    {
        if (WhyImmovable(directory) is { } cause)
            return cause;

        // A file that the running server removes meanwhile has no length.
        var needed = new DirectoryInfo(directory.PathOf("base"))
            .EnumerateFiles("*", SearchOption.AllDirectories)
            .Sum(file => file.Exists ? file.Length : 0);
        var free = new DriveInfo(directory.Side).AvailableFreeSpace;
        return free < needed * Headroom
            ? $"a second copy needs {ByteSize.Describe((long)(needed * Headroom))}, "
                + $"and {ByteSize.Describe(free)} is free"
            : null;
    }

    public static void CopyConfiguration(MemberStorage directory, string target)
    {
        foreach (var file in Directory.EnumerateFiles(directory.Data))
        {
            var name = Path.GetFileName(file);
            if (!NotConfiguration.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
                File.Copy(file, Path.Combine(target, name), overwrite: true);
        }
    }

    /// <summary>Makes a complete, stopped database a kept copy.</summary>
    public static UpgradedCopy Add(MemberStorage directory, string data, ControlData control)
    {
        var copyId = directory.Mark(data, control.SystemId).CopyId!;
        Directory.Move(data, PathOf(directory, MemberPrograms.MajorOf(data), copyId));
        DurableFolder.Sync(directory.Side);
        return new(control.SystemId, copyId, control.Checkpoint);
    }

    public static void Exchange(MemberStorage directory, string? keptCopyId)
    {
        if (directory.State is not (DataDirectoryState.Ready or DataDirectoryState.Empty))
            throw directory.Refusal();
        Directory.CreateDirectory(directory.Data, MemberStorage.PrivateDirectory);
        if (WhyImmovable(directory) is { } cause)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.copy-immovable",
                $"The copy of the former version in '{directory.Data}' cannot be set aside, because {cause}.",
                "Move it away to have this member cloned."
            );
        }

        var outgoing = directory.Marker is { CopyId: { } id }
            ? PathOf(directory, MemberPrograms.MajorOf(directory.Data), id)
            : "";
        var incoming = List(directory.Side).FirstOrDefault(kept => kept.CopyId == keptCopyId)?.Path ?? "";
        if (outgoing.Length > 0 && incoming.Length > 0)
            RecordSuccession(directory.Data, incoming);
        WriteJournal(directory, outgoing, incoming);
        FinishExchange(directory);
    }

    // Backups record this list, so that the database's name leads to the chain of its present version.
    private static void RecordSuccession(string outgoing, string incoming)
    {
        if (SystemIdOf(outgoing) == SystemIdOf(incoming))
            return;

        var replaced = ((string[])[outgoing, incoming])
            .SelectMany(path => new MemberDirectory(path).ReadPredecessors())
            .Append(SystemIdOf(outgoing))
            .Except([SystemIdOf(incoming)]);
        var text = string.Concat(replaced.Select(id => $"{id}\n"));
        DurableFile.Write(
            Path.Combine(incoming, MemberFiles.Predecessors),
            Encoding.UTF8.GetBytes(text),
            MemberStorage.PrivateFile
        );

        static string? SystemIdOf(string path) => MemberMarker.Read(Path.Combine(path, MemberFiles.Marker))?.SystemId;
    }

    public static void FinishExchange(MemberStorage directory)
    {
        if (!File.Exists(JournalOf(directory)))
            return;

        var paths = File.ReadAllText(JournalOf(directory)).Split('\n');
        var (outgoing, incoming) = (paths[0], paths[1]);
        if (outgoing.Length > 0)
        {
            Directory.CreateDirectory(outgoing, MemberStorage.PrivateDirectory);
            DurableFolder.Sync(directory.Side);
            MoveEntries(directory.Data, outgoing);
            WriteJournal(directory, "", incoming);
            directory.Notes.Add($"The former content of '{directory.Data}' is kept in '{outgoing}'.");
        }

        if (Directory.Exists(incoming))
        {
            MoveEntries(incoming, directory.Data);
            Directory.Delete(incoming);
        }

        File.Delete(JournalOf(directory));
        DurableFolder.Sync(directory.Side);
    }

    private static string? MountOf(string path) => Linux.Mounts.MountTable.Containing(path)?.Target;

    private static string JournalOf(MemberStorage directory) => Path.Combine(directory.Side, "exchange");

    private static void WriteJournal(MemberStorage directory, string outgoing, string incoming) =>
        DurableFile.Write(
            JournalOf(directory),
            Encoding.UTF8.GetBytes($"{outgoing}\n{incoming}"),
            MemberStorage.PrivateFile
        );

    private static void MoveEntries(string from, string to)
    {
        foreach (var path in MemberStorage.Entries(from))
            Directory.Move(path, Path.Combine(to, Path.GetFileName(path)));
        DurableFolder.Sync(to);
        DurableFolder.Sync(from);
    }
}
