namespace Holdfast.Workers.Recoveries;

/// <summary>The pin of a recovery that is being discarded. It is removed only after the state is deleted.</summary>
internal sealed class PinRemoval(string id, string vault, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public string KeptMessage => $" The pin remains in {vault}. Remove it later: holdfast vault unpin {id}";

    /// <summary>Runs an access to the vault, so that a discard that could not remove the pin deletes nothing.</summary>
    /// <exception cref="HoldfastException"><c>recovery.unpin-failed</c>.</exception>
    public async Task<T> CheckAsync<T>(Func<Task<T>> access)
    {
        try
        {
            return await access();
        }
        catch (Exception error) when (error is TimeoutException or (HoldfastException and not UsageException))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.unpin-failed",
                $"The pin {id} cannot be removed from {vault}: {error.Message.TrimEnd('.')}. No changes were deleted.",
                "Fix the access to the vault, or use --keep-pin (keepPin in the request).",
                error
            );
        }
    }

    /// <param name="deleted">What the discard has deleted.</param>
    /// <param name="remove">Returns whether there was a pin.</param>
    /// <returns>The result of the discard.</returns>
    /// <exception cref="HoldfastException"><c>recovery.pin-remains</c>.</exception>
    public async Task<string> RemoveAsync(string deleted, Func<CancellationToken, Task<bool>> remove)
    {
        using var limit = new CancellationTokenSource(Limit, time);
        try
        {
            return await remove(limit.Token)
                ? $"{deleted} Removed the pin from {vault}."
                : $"{deleted} The vault had no pin {id}.";
        }
        catch (Exception error) when (error is HoldfastException or OperationCanceledException)
        {
            var cause = error is HoldfastException ? error.Message : "The vault does not answer.";
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.pin-remains",
                $"{deleted} The pin {id} remains in {vault}: {cause}",
                $"Run 'holdfast vault unpin {id}'. If the recovery is still listed, discard it again.",
                error
            );
        }
    }
}
