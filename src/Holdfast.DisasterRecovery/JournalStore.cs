using System.Text.Json;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;

namespace Holdfast.DisasterRecovery;

/// <summary>This machine's journals: <c>current.json</c> for the unfinished recovery, and <c>ID.json</c> for past ones.</summary>
internal sealed class JournalStore(string directory, bool holdsDrills = false)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private string CurrentFile => Path.Join(directory, NodePaths.CurrentJournal);

    /// <summary>Gets the journals of drills. They are apart, so that a drill never keeps a recovery from starting.</summary>
    public JournalStore Drills => new(Path.Join(directory, "drills"), holdsDrills: true);

    /// <param name="directory">Null for the default, which is in the node's state directory.</param>
    public static JournalStore In(string? directory, Func<string, string?> environment) =>
        new(directory ?? NodePaths.Journals(environment));

    /// <summary>Excludes other recoveries on this machine until disposed, or until the process ends.</summary>
    /// <exception cref="HoldfastException">Codes <c>recover.running</c>, <c>recover.journal</c>.</exception>
    public IDisposable Lock() =>
        Access(() =>
        {
            Directory.CreateDirectory(directory, OwnerOnly | UnixFileMode.UserExecute);
            DurableFolder.Sync(Path.GetDirectoryName(Path.GetFullPath(directory).TrimEnd('/')) ?? "/");
            try
            {
                return File.OpenHandle(
                    Path.Join(directory, "lock"),
                    FileMode.OpenOrCreate,
                    FileAccess.Write,
                    FileShare.None
                );
            }
            catch (IOException locked) when (locked.HResult == Errno.WouldBlock)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recover.running",
                    $"Another {(holdsDrills ? "drill" : "recovery")} is running on this machine.",
                    "Wait for it, interrupt its command, or cancel its job; see 'holdfast job list'."
                );
            }
        });

    /// <summary>
    /// Makes <see cref="IsRunning"/> true until disposed. It is a second lock, because a probe of the first one could
    /// keep a recovery from starting.
    /// </summary>
    public async Task<IDisposable> MarkRunningAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            return await AdvisoryLock.AcquireDirectoryAsync(directory, onWait: null, time, cancellationToken);
        }
        catch (IOException error)
        {
            throw Unusable(error);
        }
    }

    public bool IsRunning()
    {
        using var probe = Access(() => AdvisoryLock.TryAcquireDirectory(directory, shared: true));
        return probe is null;
    }

    public DisasterRecoveryJournal? ReadCurrent() => Read(CurrentFile);

    /// <exception cref="HoldfastException">Code <c>recover.none</c>.</exception>
    public DisasterRecoveryJournal RequireCurrent() =>
        ReadCurrent()
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "recover.none",
            "No recovery is unfinished on this machine.",
            "It has ended, or another machine started it."
        );

    public DisasterRecoveryJournal? ReadPast(string id) => Read(PastFile(id));

    /// <summary>The completed and cancelled recoveries. A damaged journal is left out, so that it blocks no recovery.</summary>
    public IEnumerable<DisasterRecoveryJournal> ListPast(Action<string> warn)
    {
        var files = Access(() => Directory.Exists(directory) ? Directory.GetFiles(directory, "*.json") : []);
        foreach (var file in files.Where(file => file != CurrentFile))
        {
            DisasterRecoveryJournal? journal = null;
            try
            {
                journal = Read(file);
            }
            catch (HoldfastException error)
            {
                warn($"The journal {file} is ignored: {error.InnerException?.Message}");
            }

            if (journal is not null)
                yield return journal;
        }
    }

    public void Save(DisasterRecoveryJournal journal) =>
        Access(() =>
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(
                journal,
                DisasterDocumentJson.Default.DisasterRecoveryJournal
            );
            DurableFile.Write(CurrentFile, json, OwnerOnly);
            return true;
        });

    /// <summary>Moves the current journal to the past ones.</summary>
    public void Close(DisasterRecoveryJournal journal)
    {
        Save(journal);
        Access(() =>
        {
            File.Move(CurrentFile, PastFile(journal.Id), overwrite: true);
            DurableFolder.Sync(directory);
            return true;
        });
    }

    private string PastFile(string id) => Path.Join(directory, $"{id}.json");

    private DisasterRecoveryJournal? Read(string file) =>
        Access(() =>
        {
            try
            {
                return VersionedJson.Read(
                    File.ReadAllBytes(file),
                    DisasterRecoveryJournal.CurrentVersion,
                    DisasterDocumentJson.Default.DisasterRecoveryJournal
                );
            }
            catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
            {
                return null;
            }
        });

    private T Access<T>(Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw Unusable(error);
        }
    }

    private HoldfastException Unusable(Exception error) =>
        new(
            ErrorKind.Conflict,
            "recover.journal",
            $"The recovery journal in {directory} cannot be used: {error.Message}",
            "Run the command as root, or choose another directory with --journal-dir.",
            error
        );
}
