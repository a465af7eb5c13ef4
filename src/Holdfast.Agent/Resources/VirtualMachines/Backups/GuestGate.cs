namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>Lets one backup, clean-up or migration at a time work on a guest's disks. A migration ends the backups.</summary>
internal sealed class GuestGate : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private volatile CancellationTokenSource _migrating = new();

    /// <summary>Gets a token that is cancelled from when a migration wants its turn.</summary>
    public CancellationToken Migrating => _migrating.Token;

    /// <summary>Gets or sets the capture that may be read.</summary>
    public string? Checkpoint { get; set; }

    public async Task<IDisposable> EnterAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        return new Turn(() => _turn.Release());
    }

    public IDisposable? TryEnter() => _turn.Wait(0) ? new Turn(() => _turn.Release()) : null;

    public async Task<IDisposable> EnterToMigrateAsync(CancellationToken cancellationToken)
    {
        await _migrating.CancelAsync();
        try
        {
            await _turn.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _migrating = new();
            throw;
        }

        return new Turn(() =>
        {
            _migrating = new();
            _turn.Release();
        });
    }

    public void Dispose()
    {
        _turn.Dispose();
        _migrating.Dispose();
    }

    private sealed class Turn(Action leave) : IDisposable
    {
        public void Dispose() => leave();
    }
}
