using Holdfast.Protection.Backups;

namespace Holdfast.Protection.Restores;

/// <summary>Counts what a restore does, and tells of it.</summary>
internal sealed class RestoreLog(RestoreRequest request, BackupMeter meter)
{
    private long _files, _bytes, _written, _deleted, _verified, _failures, _overwritten, _preserved;

    public IncludeMatches Matches { get; } = new(request.Selection);

    public RestoreResult Result => new(
        Interlocked.Read(ref _files), Interlocked.Read(ref _bytes), Interlocked.Read(ref _written), Interlocked.Read(ref _deleted), Interlocked.Read(ref _verified), Interlocked.Read(ref _failures))
    {
        Overwritten = Interlocked.Read(ref _overwritten), Preserved = Interlocked.Read(ref _preserved),
        MatchedAny = Matches.Any, Unmatched = Matches.Unmatched,
    };

    public void Tell(string path, RestoreActionKind kind, long bytes)
    {
        if (kind == RestoreActionKind.Update) Interlocked.Increment(ref _overwritten);
        request.OnAction?.Invoke(new(path, kind, bytes));
    }

    public void AddPreserved() => Interlocked.Increment(ref _preserved);

    /// <param name="bytes">Its size.</param>
    /// <param name="pending">How much of it is still to be written; see <see cref="AddProgress"/>.</param>
    public void AddFile(long bytes, long pending = 0)
    {
        Interlocked.Increment(ref _files);
        Interlocked.Add(ref _bytes, bytes);
        meter.AddFile();
        meter.AddToTotal(bytes);
        meter.AddBytes(bytes - pending);
    }

    public void AddProgress(long bytes) => meter.AddBytes(bytes);

    public void KnowTotals() => meter.KnowTotals();

    public void AddWritten(long bytes) => Interlocked.Add(ref _written, bytes);

    public void AddDeleted(long things) => Interlocked.Add(ref _deleted, things);

    public void AddVerified() => Interlocked.Increment(ref _verified);

    public void Report(string path, FileIssueKind kind, string message)
    {
        Interlocked.Increment(ref _failures);
        meter.AddIssue();
        request.OnIssue?.Invoke(new(path, kind, message));
    }
}
