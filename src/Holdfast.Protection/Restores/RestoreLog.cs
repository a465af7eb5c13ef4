using System.Collections.Concurrent;
using Holdfast.Protection.Backups;

namespace Holdfast.Protection.Restores;

/// <summary>Counts what a restore does, and tells of it.</summary>
internal sealed class RestoreLog(RestoreRequest request, BackupMeter meter)
{
    private readonly ConcurrentDictionary<string, bool> _unverifiable = new(StringComparer.Ordinal);
    private long _skipped, _files, _bytes, _written, _deleted, _verified, _failures, _overwritten, _preserved;
    private long _targetFailures;

    public IncludeMatches Matches { get; } = new(request.Selection);

    public ConcurrentQueue<string> AddedSidecars { get; } = [];

    public RestoreResult Result => new(
        Interlocked.Read(ref _files), Interlocked.Read(ref _bytes), Interlocked.Read(ref _written), Interlocked.Read(ref _deleted), Interlocked.Read(ref _verified), Interlocked.Read(ref _failures))
    {
        Overwritten = Interlocked.Read(ref _overwritten), Preserved = Interlocked.Read(ref _preserved),
        Skipped = Interlocked.Read(ref _skipped), MatchedAny = Matches.Any, Unmatched = Matches.Unmatched,
        AddedSidecars = [.. AddedSidecars], TargetFailures = Interlocked.Read(ref _targetFailures),
    };

    public void Tell(string path, RestoreActionKind kind, long bytes)
    {
        if (kind == RestoreActionKind.Update) Interlocked.Increment(ref _overwritten);
        request.OnAction?.Invoke(new(path, kind, bytes));
    }

    /// <summary>Counts a file whose content is assumed to be right.</summary>
    public void AddTrusted() => Interlocked.Increment(ref _skipped);

    /// <summary>Counts an entry that was left as it is.</summary>
    public void AddSkipped(string path)
    {
        Interlocked.Increment(ref _skipped);
        if (request.Verify) _unverifiable[path] = true;
        Tell(path, RestoreActionKind.Skip, 0);
    }

    public bool IsVerifiable(string path) => !_unverifiable.ContainsKey(path);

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

    public void Report(string path, FileIssueKind kind, string message, bool inTarget = false)
    {
        if (inTarget || kind == FileIssueKind.Metadata) Interlocked.Increment(ref _targetFailures);
        Interlocked.Increment(ref _failures);
        meter.AddIssue();
        request.OnIssue?.Invoke(new(path, kind, message));
    }
}
