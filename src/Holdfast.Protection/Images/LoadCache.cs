namespace Holdfast.Protection.Images;

/// <summary>Keeps the last values used; one that is wanted by several at once is loaded once.</summary>
/// <param name="capacity">The most that the weights may total. The newest value is always kept.</param>
internal sealed class LoadCache<TKey, TValue>(int capacity)
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, LinkedListNode<(TKey Key, Task<TValue> Value, int Weight)>> _known = [];
    private readonly LinkedList<(TKey Key, Task<TValue> Value, int Weight)> _order = [];
    private long _weight;

    public async ValueTask<TValue> GetAsync(TKey key, Func<CancellationToken, Task<TValue>> load, CancellationToken cancellationToken)
    {
        var value = Start(key, load);
        return value.IsCompletedSuccessfully ? value.Result : await value.WaitAsync(cancellationToken);
    }

    /// <summary>Starts a load unless the value is there or on its way. A failed load is repeated.</summary>
    public Task<TValue> Start(TKey key, Func<CancellationToken, Task<TValue>> load, int weight = 1)
    {
        lock (_lock)
        {
            if (_known.TryGetValue(key, out var node) && !node.Value.Value.IsFaulted && !node.Value.Value.IsCanceled)
            {
                _order.Remove(node);
                _order.AddFirst(node);
                return node.Value.Value;
            }

            if (node is not null) Remove(node);
            // Without the caller's token: others wait for the same load, and must not fail because this one gave up.
            var value = Task.Run(() => load(CancellationToken.None), CancellationToken.None);
            _known[key] = _order.AddFirst((key, value, weight));
            _weight += weight;
            while (_weight > capacity && _order.Count > 1) Remove(_order.Last!);
            return value;
        }
    }

    private void Remove(LinkedListNode<(TKey Key, Task<TValue> Value, int Weight)> node)
    {
        _known.Remove(node.Value.Key);
        _order.Remove(node);
        _weight -= node.Value.Weight;
    }
}
