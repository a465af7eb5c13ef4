using Holdfast.Contracts.Helpers.Volumes;

namespace Holdfast.Workers.SharedVolumes;

/// <summary>
/// Tells a mount that is cut off from one that waits for a server. It counts heartbeats and not time, because the
/// cluster still lists a lost server for a while, or for as long as the store is away.
/// </summary>
internal sealed class CutOffDetector
{
    // About 18 s: after a hung server is reported, and before a new one gives the mount's locks away.
    private const int MostMissedHeartbeats = 6;

    private VolumeConfig? _last;
    private int _missed;

    /// <summary>Takes each new configuration, and whether the mount has a server at that moment.</summary>
    public bool IsCutOff(VolumeConfig config, bool isServed)
    {
        if (isServed || config.ServerHeartbeat is null || config.Server?.Epoch != _last?.Server?.Epoch)
            _missed = 0;
        else if (config.ServerHeartbeat != _last?.ServerHeartbeat)
            _missed++;
        _last = config;
        return _missed >= MostMissedHeartbeats;
    }
}
