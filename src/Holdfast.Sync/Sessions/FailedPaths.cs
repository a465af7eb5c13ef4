using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

/// <summary>The paths that fail at one endpoint. Each counts once, however many routes meet it.</summary>
internal sealed class FailedPaths
{
    private readonly Lock _gate = new();
    private readonly Dictionary<SyncPath, (int Routes, string Code)> _paths = [];

    public int Count
    {
        get
        {
            lock (_gate)
                return _paths.Count;
        }
    }

    /// <summary>Returns false if another route has already reported this failure.</summary>
    public bool Add(SyncFailure failure)
    {
        lock (_gate)
        {
            var known = _paths.GetValueOrDefault(failure.Path);
            _paths[failure.Path] = (known.Routes + 1, failure.Code);
            return known.Code != failure.Code;
        }
    }

    public void Remove(SyncPath path)
    {
        lock (_gate)
        {
            if (_paths.Remove(path, out var known) && known.Routes > 1)
                _paths[path] = (known.Routes - 1, known.Code);
        }
    }
}
