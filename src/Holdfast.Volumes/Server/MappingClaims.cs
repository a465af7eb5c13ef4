using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Keeps other sessions from changing a file while one may have changed pages of it in a mapping.</summary>
/// <remarks>
/// FUSE reports neither a mapping nor a store into it, so a session claims a file with each page that it could change.
/// A recall makes its kernel write back and drop the pages, which shows whether it did. The holder's own reads never
/// wait for a recall, because its kernel cannot drop a page while a read of it waits.
/// </remarks>
/// <param name="reportConflict">Called with the holder when a claim first makes a request fail.</param>
internal sealed class MappingClaims(
    Delegations delegations,
    OpenFiles open,
    WorkerPool workers,
    TimeProvider time,
    Action<Session, FileId> reportConflict
)
{
    private const int MaxRecalls = 1000;

    private static readonly TimeSpan RecallInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly FileLocks _fileLocks = new();

    // A file has several claims only if they were reclaimed after an older server, which allowed that.
    private readonly Dictionary<FileId, List<Claim>> _files = [];

    public bool IsClaimedByOther(Session session, FileId file) => FindOther(session, file) is not null;

    /// <summary>Claims a file before its pages are read.</summary>
    /// <exception cref="FuseException">Another session keeps its claim.</exception>
    public async ValueTask ClaimAsync(Session session, FileId file, CancellationToken closed)
    {
        for (var recalls = 0; !TryClaim(session, file); recalls++)
            await RecallOrRefuseAsync(session, file, recalls, closed);
    }

    /// <summary>Runs a data change while no other session has or gets a claim, and no other change runs.</summary>
    /// <exception cref="FuseException">Another session keeps its claim.</exception>
    public async ValueTask<T> RunUnclaimedAsync<T>(
        Session session,
        FileId file,
        Func<T> change,
        CancellationToken closed
    )
    {
        for (var recalls = 0; ; recalls++)
        {
            lock (_fileLocks[file])
            {
                if (!IsClaimedByOther(session, file))
                    return change();
            }

            await RecallOrRefuseAsync(session, file, recalls, closed);
        }
    }

    /// <summary>Recalls another session's claim, and tells whether it is kept because a mapping has written.</summary>
    public async ValueTask<bool> IsWrittenByOtherAsync(Session session, FileId file, CancellationToken closed)
    {
        Claim? claim;
        Task<bool> recall;
        lock (_lock)
        {
            if ((claim = FindOther(session, file)) is null)
                return false;

            // A second recall could outlast the claim, and then wait for a read that waits for the next holder.
            recall = claim.Recall ??= Task.Run(() => RecallAsync(file, claim), CancellationToken.None);
        }

        var isWritten = await recall.WaitAsync(closed);
        await workers.SwitchTo();
        if (isWritten)
            Report(file, claim);
        return isWritten;
    }

    /// <summary>Adds or renews a claim without a check for conflicts, as for a session that resumes.</summary>
    public void Add(Session session, FileId file)
    {
        lock (_lock)
        {
            if (!_files.TryGetValue(file, out var claims))
                _files[file] = claims = [];
            if (claims.Find(claim => claim.Holder == session) is { } held)
                held.IsRenewed = true;
            else
                claims.Add(new(session));
        }
    }

    public void RemoveIfClosed(Session session, FileId file)
    {
        lock (_lock)
        {
            if ((open.ReadersOf(file) & Delegations.Bit(session.Seat.Number)) == 0)
                Remove(file, claim => claim.Holder == session);
        }
    }

    public void RemoveAll(Session session)
    {
        lock (_lock)
        {
            foreach (var file in _files.Keys)
                Remove(file, claim => claim.Holder == session);
        }
    }

    private bool TryClaim(Session session, FileId file)
    {
        lock (_fileLocks[file])
        {
            lock (_lock)
            {
                if (_files.TryGetValue(file, out var claims) && !claims.Exists(claim => claim.Holder == session))
                    return false;
                Add(session, file);
                return true;
            }
        }
    }

    private async ValueTask RecallOrRefuseAsync(Session session, FileId file, int recalls, CancellationToken closed)
    {
        if (recalls > 0)
        {
            await Task.Delay(RecallInterval, time, closed);
            await workers.SwitchTo();
        }

        if (recalls >= MaxRecalls && FindOther(session, file) is { } busy)
            Report(file, busy);
        else if (!await IsWrittenByOtherAsync(session, file, closed))
            return;
        throw new FuseException(Errno.Busy);
    }

    private async Task<bool> RecallAsync(FileId file, Claim claim)
    {
        lock (_lock)
            claim.IsRenewed = false;
        var isWritten = await delegations.SendAsync(
            Delegations.Bit(claim.Holder.Seat.Number),
            new(RecallKind.Mapping, file)
        );
        lock (_lock)
        {
            claim.Recall = null;
            if (!isWritten && !claim.IsRenewed)
                Remove(file, other => other == claim);
        }

        return isWritten;
    }

    private Claim? FindOther(Session session, FileId file)
    {
        lock (_lock)
            return _files.GetValueOrDefault(file)?.Find(claim => claim.Holder != session);
    }

    private void Remove(FileId file, Predicate<Claim> condition)
    {
        if (_files.TryGetValue(file, out var claims) && claims.RemoveAll(condition) > 0 && claims.Count == 0)
            _files.Remove(file);
    }

    private void Report(FileId file, Claim claim)
    {
        if (!Interlocked.Exchange(ref claim.IsReported, true))
            reportConflict(claim.Holder, file);
    }

    private sealed class Claim(Session holder)
    {
        public bool IsReported;

        public Session Holder => holder;

        /// <summary>Gets or sets whether the holder has read pages since the latest recall began.</summary>
        public bool IsRenewed { get; set; }

        public Task<bool>? Recall { get; set; }
    }
}
