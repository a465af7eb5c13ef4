using Holdfast.Protection.Databases;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Backups;

/// <summary>A directory that the walk has opened and left to be read later. It is saved only after <see cref="EndAsync"/>.</summary>
/// <param name="path">Its own absolute path on this machine.</param>
/// <param name="readFrom">Where the walk found it, which may be in a volume snapshot.</param>
/// <param name="walk">Walks its entries, given where they are.</param>
internal sealed class PostponedDirectory(
    BackupRun run,
    OpenDirectory directory,
    string path,
    string readFrom,
    Func<LinuxPath, CancellationToken, ValueTask> walk
)
{
    public OpenDirectory Directory => directory;

    public string Path => path;

    public string ReadFrom => readFrom;

    /// <summary>Gets its own path without symlinks.</summary>
    public string ResolvedPath { get; } = RealPath.Of(path);

    /// <summary>Gets whether it lies in a database that is read live, whatever its source.</summary>
    public bool WasFoundLive { get; } = directory.Rules is { ReadsLive: true };

    /// <summary>Queues its files for the readers.</summary>
    /// <param name="rules">Null for ordinary files.</param>
    public async Task WalkAsync(DirectoryRules? rules, CancellationToken cancellationToken)
    {
        directory.Rules = rules;
        try
        {
            await walk(LinuxPath.Of(rules is { ReadsLive: true } ? ResolvedPath : readFrom), cancellationToken);
        }
        catch (LinuxError error)
        {
            rules?.Lose(directory, ".", $"cannot be read ({error.Message})");
            run.Report(path, error);
            run.Coverage.LeftOut(directory);
        }
    }

    /// <summary>Has it saved without entries.</summary>
    public void Discard()
    {
        directory.Discard();
        run.Coverage.LeftOut(directory);
    }

    public ValueTask EndAsync(CancellationToken cancellationToken) =>
        directory.EndWalk() ? run.CloseAsync(directory, cancellationToken) : ValueTask.CompletedTask;
}
