using System.Runtime.InteropServices;

namespace Holdfast.Vault.Locks;

/// <summary>
/// Ignores SIGHUP, which restic sends to find out whether a lock's owner runs. It reads the lock first, so the signal
/// can arrive after the lock is gone.
/// </summary>
internal sealed class LivenessSignal : IDisposable
{
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    private readonly PosixSignalRegistration _ignoring = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        signal.Cancel = true
    );

    public void Dispose() => _ = EndLaterAsync();

    private async Task EndLaterAsync()
    {
        await Task.Delay(Grace, TimeProvider.System);
        _ignoring.Dispose();
    }
}
