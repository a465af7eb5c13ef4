using System.Globalization;
using Holdfast.Protection.Native;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>An LVM thin pool. A snapshot keeps overwritten blocks in it, and a full pool stops every write.</summary>
/// <param name="ReadPercentAsync">Reads the use of its data or of its metadata, whichever is higher.</param>
internal sealed record ThinPool(string Name, Func<CancellationToken, Task<double>> ReadPercentAsync)
{
    public const string FullCode = "snapshot.pool-full";

    private const double MostToTake = 90;
    private const double MostToKeep = 95;

    // The time that giving up a snapshot may take, in readings.
    private const int ReadingsAhead = 5;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <param name="name">GROUP/POOL.</param>
    public static ThinPool OfLvm(string name) =>
        new(name, async token =>
            (await Tool.RunAsync("lvs", ["--noheadings", "--options", "data_percent,metadata_percent", name], token))
                .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
                .Select(percent => double.Parse(percent, CultureInfo.InvariantCulture))
                .DefaultIfEmpty()
                .Max()
        );

    /// <summary>Runs the work that reads snapshots in these pools, and cancels it before one of them is full.</summary>
    /// <exception cref="HoldfastException"><see cref="FullCode"/>. The caller then removes the snapshots.</exception>
    public static async Task<T> WhileRoomAsync<T>(
        IReadOnlyCollection<ThinPool> pools,
        Func<CancellationToken, Task<T>> work,
        TimeProvider time,
        CancellationToken token
    )
    {
        if (pools.Count == 0)
            return await work(token);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        HoldfastException? full = null;
        var watching = Task.WhenAll(pools.Select(WatchAsync));
        try
        {
            return await work(stop.Token);
        }
        catch (OperationCanceledException) when (full is not null && !token.IsCancellationRequested)
        {
            throw full;
        }
        finally
        {
            await stop.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task WatchAsync(ThinPool pool)
        {
            for (double? before = null; full is null; await Task.Delay(Interval, time, stop.Token))
            {
                try
                {
                    var now = await pool.ReadPercentAsync(stop.Token);
                    if (now + (Math.Max(0, now - (before ?? now)) * ReadingsAhead) >= MostToKeep)
                        full = pool.Full(now, "so its snapshot was given up");
                    before = now;
                }
                catch (HoldfastException error)
                {
                    full = new(
                        ErrorKind.Conflict,
                        FullCode,
                        $"Cannot watch the thin pool {pool.Name}: {error.Message}"
                    );
                }

                if (full is not null)
                    await stop.CancelAsync();
            }
        }
    }

    /// <exception cref="HoldfastException"><see cref="FullCode"/>.</exception>
    public async Task RequireRoomAsync(CancellationToken token)
    {
        if (await ReadPercentAsync(token) is >= MostToTake and var percent)
            throw Full(percent, "so no snapshot was taken");
    }

    private HoldfastException Full(double percent, string outcome) =>
        new(
            ErrorKind.Conflict,
            FullCode,
            string.Create(CultureInfo.InvariantCulture, $"The thin pool {Name} is {percent:0} % full, {outcome}."),
            $"Extend it with 'lvextend {Name}', or free space in it."
        );
}
