using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.State;

/// <summary>Writes a running recovery's pin again if it is missing, and reports a problem while it cannot.</summary>
public sealed class PinKeeper(
    VaultRepository vault,
    SnapshotPin pin,
    ProblemLog problems,
    TimeProvider time,
    Action<string> warn
) : IDisposable
{
    private const string NotPinnedCode = "recovery.not-pinned";

    /// <summary>Keeps a check from writing the pin after its removal.</summary>
    private readonly SemaphoreSlim _gate = new(1);
    private volatile bool _isReleased;
    private bool _isMissing;
    private bool _hasWarned;

    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            if (_isReleased)
                return;
            if (!_isMissing && (await SnapshotPins.ListAsync(vault, cancellationToken)).Any(one => one.Id == pin.Id))
                return;
            _isMissing = true;
            await WriteAsync(cancellationToken);
            _isMissing = false;
            problems.Resolve(NotPinnedCode);
        }
        catch (HoldfastException error)
        {
            // A vault that cannot be listed says nothing about the pin.
            if (_isMissing)
                Report(error);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Ends the checks, whether or not the pin can be removed.</summary>
    public void Release()
    {
        _isReleased = true;
        problems.Resolve(NotPinnedCode);
    }

    /// <summary>Removes the pin and, if that succeeds, ends the checks.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await SnapshotPins.RemoveAsync(vault, pin.Id, cancellationToken);
            Release();
        }
        finally
        {
            _gate.Release();
        }
    }

    public void Dispose() => _gate.Dispose();

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        await using var held = await VaultLock.ShareAsync(vault, time, cancellationToken);
        await SnapshotPins.EnsureAsync(vault, pin, cancellationToken);
        var snapshots = await SnapshotFiles.ListAsync(vault, (_, _) => { }, cancellationToken);
        if (pin.Snapshots.Except(snapshots.Select(snapshot => snapshot.LastingId)).FirstOrDefault() is { } lost)
        {
            throw new HoldfastException(
                ErrorKind.NotFound,
                "recovery.snapshot-missing",
                $"Snapshot {lost[..8]} was forgotten or cannot be read.",
                "Do not prune the vault, and save the recovery's data now."
            );
        }
    }

    private void Report(HoldfastException cause)
    {
        var message = $"The recovery's snapshots are not pinned against forget and prune. {cause.Message}";
        if (cause.Code != "vault.read-only")
        {
            problems.Report(new HoldfastException(cause.Kind, NotPinnedCode, message, cause.Hint));
            return;
        }

        // Such a vault cannot be pruned from here either.
        problems.Resolve(NotPinnedCode);
        if (!_hasWarned)
            warn(message);
        _hasWarned = true;
    }
}
