using Holdfast.Vault.Backends;
using Holdfast.Vault.Serving;

namespace Holdfast.Fleet.Machines;

/// <summary>Who is using a machine's vault, and how large it is. The machine cannot forge either.</summary>
internal sealed class MachineVault(string machine, string directory, long knownBytes)
{
    private readonly Lock _lock = new();
    private readonly Lock _counting = new();
    private readonly HashSet<Use> _uses = [];
    private TaskCompletionSource? _drained;
    private VaultQuota? _quota;
    private long _files;

    public string Directory => directory;

    public string SnapshotDirectory => Path.Join(directory, "snapshots");

    /// <summary>Gets where a repair keeps damaged packs. They count towards the quota.</summary>
    public string QuarantineDirectory => Path.Join(directory, "damaged");

    public long Bytes => _quota?.Used ?? knownBytes;

    public long Files => Interlocked.Read(ref _files);

    /// <summary>Gets or sets why the last pack was refused; null if it was accepted.</summary>
    public string? UploadError { get; set; }

    /// <summary>Gets or sets whether a run was refused space since the last prune.</summary>
    public bool WasFull { get; set; }

    public bool IsExclusive => _drained is not null;

    public bool IsInUse
    {
        get
        {
            lock (_lock)
                return _uses.Count > 0;
        }
    }

    /// <summary>Gets the quota. The first call counts the files, so that the start of the server does not.</summary>
    public VaultQuota Quota
    {
        get
        {
            lock (_counting)
                return _quota ?? Recount();
        }
    }

    public HashSet<string> ListSnapshots() =>
        [.. new DirectoryInfo(SnapshotDirectory).EnumerateFiles().Select(file => file.Name).Where(VaultLayout.IsName)];

    /// <summary>Estimates the arrival of a snapshot of which the server has no record.</summary>
    public Arrival RecoverArrival(string id) =>
        new(id, File.GetLastWriteTimeUtc(Path.Join(SnapshotDirectory, id)), IsRecovered: true);

    public void EmptyQuarantine()
    {
        foreach (var file in new DirectoryInfo(QuarantineDirectory) is { Exists: true } kept ? kept.GetFiles() : [])
        {
            _quota?.Give(file.Length);
            file.Delete();
        }
    }

    public void CountFile() => Interlocked.Increment(ref _files);

    /// <summary>Counts the files, and deletes the uploads that a crash cut off. No upload may be open.</summary>
    public VaultQuota Recount()
    {
        long files = 0;
        long bytes = 0;
        foreach (var file in new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            if (Leftovers.Is(file.Name))
                file.Delete();
            else
                (files, bytes) = (files + 1, bytes + file.Length);
        }

        Interlocked.Exchange(ref _files, files);
        return _quota = new VaultQuota(null, bytes);
    }

    /// <summary>Keeps a prune out until the result is disposed.</summary>
    /// <param name="abort">Ends a request of the machine; null for the server's own use.</param>
    public IDisposable Enter(Action? abort = null)
    {
        lock (_lock)
        {
            if (IsExclusive)
                throw FleetErrors.VaultBusy(machine);
            if (abort is not null && _uses.Count >= FleetLimits.OpenRequests)
                throw FleetErrors.TooMany("concurrent requests");
            var use = new Use(this, abort);
            _uses.Add(use);
            return use;
        }
    }

    public void AbortRequests()
    {
        // Under the lock, because the context of a finished request is reused for another.
        lock (_lock)
        {
            foreach (var use in _uses.ToArray())
                use.Abort?.Invoke();
        }
    }

    /// <summary>Refuses new uses and aborts the machine's requests, until <see cref="EndExclusive"/>.</summary>
    /// <returns>A task that completes when nobody else uses the vault.</returns>
    public Task BeginExclusive()
    {
        lock (_lock)
        {
            if (IsExclusive)
                throw FleetErrors.VaultBusy(machine);
            _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_uses.Count == 0)
                _drained.SetResult();
            AbortRequests();
            return _drained.Task;
        }
    }

    public void EndExclusive()
    {
        lock (_lock)
            _drained = null;
    }

    private sealed class Use(MachineVault vault, Action? abort) : IDisposable
    {
        public Action? Abort => abort;

        public void Dispose()
        {
            lock (vault._lock)
            {
                if (vault._uses.Remove(this) && vault._uses.Count == 0)
                    vault._drained?.TrySetResult();
            }
        }
    }
}
