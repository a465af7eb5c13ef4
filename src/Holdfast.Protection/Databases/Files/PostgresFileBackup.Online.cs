using System.Globalization;
using System.Text;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <content>The backup of a running server, between <c>pg_backup_start</c> and <c>pg_backup_stop</c>.</content>
internal sealed partial class PostgresFileBackup
{
    private const string LabelFile = "backup_label";

    private async Task<DatabaseOutcome> ReadOnlineAsync(
        PostgresConnection connection,
        CancellationToken cancellationToken
    )
    {
        // Spares the server a checkpoint, and the vault a copy, that could not be used.
        if (PostgresPart.ListOf(_path).Find(IsOutOfReach) is { } outside)
            return Refuse(Missing(outside), PartsHint);

        // The label tells the next backup which start of the server this was, and when its files were read.
        var prefix = string.Create(CultureInfo.InvariantCulture, $"holdfast started={connection.Server.Start:O} read=");
        var reusable = await ReusableOnlineBeforeAsync(prefix, cancellationToken);
        var isStarted = false;
        try
        {
            var label = string.Create(CultureInfo.InvariantCulture, $"{prefix}{Time.GetUtcNow().ToUnixTimeSeconds()}");
            await BackupMode.StartAsync(connection.Session, connection.Server, label, cancellationToken);
            isStarted = true;
            return await ReadInBackupModeAsync(connection, reusable, cancellationToken);
        }
        catch (HoldfastException failure) when (failure.Code is "database.refused" or "database.unreachable")
        {
            return isStarted || failure.Code == "database.unreachable"
                ? Interrupt(
                    $"its server stopped or was promoted, or its WAL exceeded max_slot_wal_keep_size ({failure.Message.TrimEnd('.')})"
                )
                : Refuse($"its server refuses the backup mode ({failure.Message.TrimEnd('.')})", ConnectHint);
        }
    }

    private async Task<DatabaseOutcome> ReadInBackupModeAsync(
        PostgresConnection connection,
        DateTimeOffset reusable,
        CancellationToken cancellationToken
    )
    {
        var (session, server) = (connection.Session, connection.Server);
        var parts = PostgresPart.ListOf(_path);
        await WalkAsync(data, RulesFor(data, ""), cancellationToken);
        var directories = parts.ConvertAll(Take);
        if (directories.IndexOf(null) is >= 0 and var missing)
            return Refuse(Loss ?? Missing(parts[missing]), PartsHint);
        var (global, wal) = (directories[0]!, directories[^1]!);
        foreach (var (part, directory) in parts.Zip(directories).SkipLast(1))
            await WalkAsync(directory!, RulesFor(directory!, part.Entry), cancellationToken);
        await files.WhenIdleAsync(cancellationToken);

        // After all other files and before the stop: a standby's copy is consistent at the position that it names.
        var control = await ReadControlAsync(cancellationToken);
        var stop = await BackupMode.StopAsync(session, server, cancellationToken);
        if (PostgresPart.ListOf(_path).Except(parts).Any(part => part.ResolvedPath is not null))
            return Interrupt("a tablespace was created");

        // By number alone, because a standby may follow its primary to a new timeline meanwhile.
        var first = BackupLabel.Parse(stop.Label).Start.SegmentNumber(server.SegmentBytes);
        var last = Math.Max(first, stop.Position.LastSegmentNumber(server.SegmentBytes));
        var walRules = new PostgresRules(wal.Directory, PostgresPart.Wal)
        {
            IsOnline = true,
            ReadsLive = true,
            ReusableBefore = DateTimeOffset.MinValue,
            NeedsSegment = name => NumberOf(name) is { } number && number >= first && number <= last,
        };
        await WalkAsync(wal, walRules, cancellationToken);
        await files.WhenIdleAsync(cancellationToken);
        if (Loss is { } loss)
            return Refuse(loss, PartsHint);

        // A recycled segment is overwritten in place, so the slot must have held until now.
        var saved = walRules
            .SavedWal.Where(node => node.Size == (ulong)server.SegmentBytes)
            .Select(node => NumberOf(node.Name))
            .OfType<ulong>()
            .Distinct();
        if (
            !await BackupMode.IsReservedAsync(session, connection.Slot, cancellationToken)
            || (ulong)saved.Count() != last - first + 1
        )
            return Interrupt("its WAL was removed before it was read; check max_slot_wal_keep_size");

        // No tablespace_map: the symlinks in pg_tblspc are saved, and can be changed after a restore elsewhere.
        await AddAsync(global, "pg_control", control, cancellationToken);
        await AddAsync(data, LabelFile, Encoding.UTF8.GetBytes(stop.Label), cancellationToken);
        return new(Engine, data.Path, DatabaseMethod.BackupApi);

        ulong? NumberOf(string name) => WalSegment.TryParse(name, server.SegmentBytes)?.Number;
        PostgresRules RulesFor(PostponedDirectory directory, string entry) =>
            new(directory.Directory, entry)
            {
                IsOnline = true,
                ReadsLive = true,
                ReusableBefore = reusable,
            };
    }

    // A part inside the data directory, or behind a source there, is found only by walking it.
    private bool IsOutOfReach(PostgresPart part) =>
        part.ResolvedPath is not { } path
        || (!PathParts.IsIn(path, _path) && guard.FindPart(path) is null && !guard.SourcesIn(data).Any());

    /// <summary>File times count only while the server of the last backup still runs, as for <see cref="QuietFiles"/>.</summary>
    private async Task<DateTimeOffset> ReusableOnlineBeforeAsync(string prefix, CancellationToken cancellationToken)
    {
        if (
            data.Directory.Previous.Find(LabelFile) is not { Size: < 4096, Content: { } content } node
            || !guard.Run.Has(content)
        )
            return DateTimeOffset.MinValue;
        try
        {
            var start = $"LABEL: {prefix}";
            var lines = Encoding
                .UTF8.GetString(await new StoredFiles(guard.Run.Source).ReadAsync(node, cancellationToken))
                .Split('\n');
            return
                lines.FirstOrDefault(line => line.StartsWith(start, StringComparison.Ordinal)) is { } found
                && uint.TryParse(found.AsSpan(start.Length), CultureInfo.InvariantCulture, out var read)
                ? DateTimeOffset.FromUnixTimeSeconds(read - QuietTimes.GrainSeconds)
                : DateTimeOffset.MinValue;
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            return DateTimeOffset.MinValue;
        }
    }

    private async Task<byte[]> ReadControlAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await BackupMode.ReadControlAsync(_path, cancellationToken);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            throw DatabaseErrors.Unreachable(_path, gone.Message, gone);
        }
    }

    private async Task AddAsync(
        PostponedDirectory directory,
        string name,
        byte[] content,
        CancellationToken cancellationToken
    )
    {
        var (run, owner) = (guard.Run, FileOwner.Of(_path));
        var accounts = new AccountNames();
        var like = new Node
        {
            Name = name,
            Type = NodeType.File,
            Uid = owner.User,
            Gid = owner.Group,
            User = accounts.User(owner.User),
            Group = accounts.Group(owner.Group),
        };
        directory.Directory.Add(
            await TreeEditor.FileAsync(run.Sink, like, name, content, Time.GetUtcNow(), cancellationToken)
        );
        var isNew = directory.Directory.Previous.FindInParent(name) is null;
        run.Counts.AddFile(isNew, isChanged: true, content.Length);
    }
}
