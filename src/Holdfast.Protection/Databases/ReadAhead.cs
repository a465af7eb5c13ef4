using System.Runtime.CompilerServices;

namespace Holdfast.Protection.Databases;

/// <summary>Hides the vault's latency from a consumer that needs its input in order.</summary>
internal static class ReadAhead
{
    /// <summary>Yields results in order while the next ones load. No load outlives the enumeration.</summary>
    public static async IAsyncEnumerable<TResult> SelectAsync<T, TResult>(
        IEnumerable<T> items,
        int ahead,
        Func<T, CancellationToken, Task<TResult>> load,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Queue<Task<TResult>> loading = [];
        try
        {
            foreach (var item in items)
            {
                loading.Enqueue(Task.Run(() => load(item, stop.Token), stop.Token));
                if (loading.Count > ahead)
                    yield return await loading.Dequeue();
            }

            while (loading.Count > 0)
                yield return await loading.Dequeue();
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAny(Task.WhenAll(loading)); // Their errors must not replace the first one.
        }
    }
}
