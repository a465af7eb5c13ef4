using Holdfast.Agent.Etcd;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Store;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Recovery;

/// <summary>Reads this voter's copy of the store without quorum. The copy is not changed.</summary>
internal sealed class StoreCopy(LocalNode local, LocalMember member, TimeProvider time)
{
    private const string DamagedCode = "recover.copy-damaged";
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ExitPoll = TimeSpan.FromMilliseconds(250);

    public bool Exists => member.Supervisor is { } etcd && new MemberDirectory(etcd.DataDirectory).HasData;

    /// <summary>Reads a stopped member's records from a duplicate of its data, which the caller deletes.</summary>
    /// <exception cref="HoldfastException">Codes <c>recover.copy-damaged</c>, <c>store.unavailable</c>.</exception>
    public static async Task<StoreView> ReadStoppedAsync(
        EtcdSupervisor etcd,
        string scratch,
        TimeProvider time,
        CancellationToken stop
    )
    {
        if (Directory.Exists(scratch))
            Directory.Delete(scratch, recursive: true);
        Duplicate(etcd.DataDirectory, scratch);
        await etcd.StartAsideAsync(scratch, alone: true, stop);
        StoreView records;
        await using (var store = new EtcdClusterStore(etcd.AsideOptions))
        {
            await WaitForStartAsync(etcd, store, time, stop);
            records = await store.ReadAsync("", stop);
        }

        await etcd.StopAsideAsync();
        return records;
    }

    /// <summary>Reads the records. The member is stopped meanwhile, so the store must have no quorum.</summary>
    public async Task<StoreView> ReadAsync(CancellationToken stop)
    {
        var (etcd, scratch) = (member.Launcher!, Path.Combine(local.StateDirectory, "recovery"));
        await member.Turn.WaitAsync(stop);
        var ran = false;
        try
        {
            ran = await etcd.IsRunningAsync(stop);
            await etcd.StopAsync(CancellationToken.None);
            return await ReadStoppedAsync(etcd, scratch, time, stop);
        }
        finally
        {
            try
            {
                await etcd.StopAsideAsync();
                if (ran)
                    await etcd.EnsureRunningAsync(CancellationToken.None);
                if (Directory.Exists(scratch))
                    Directory.Delete(scratch, recursive: true);
            }
            finally
            {
                member.Turn.Release();
            }
        }
    }

    /// <returns>Null without an intact copy.</returns>
    public async Task<long?> FindRevisionAsync(CancellationToken stop)
    {
        try
        {
            // A member that started without quorum answers nothing.
            return Exists ? await AskMemberAsync(stop) ?? (await ReadAsync(stop)).Revision : null;
        }
        catch (HoldfastException error) when (error.Code == DamagedCode)
        {
            return null;
        }
    }

    /// <returns>The revision of the running member; null if it does not answer.</returns>
    public async Task<long?> AskMemberAsync(CancellationToken stop)
    {
        var options = local.OwnMemberOptions! with { ConnectTimeout = AskLimit };
        using var etcd = new EtcdCluster(options) { Timeout = AskLimit };
        try
        {
            return (await etcd.StatusAsync(options.Endpoints[0], stop)).Revision;
        }
        catch (HoldfastException)
        {
            return null;
        }
    }

    private static async Task WaitForStartAsync(
        EtcdSupervisor etcd,
        EtcdClusterStore store,
        TimeProvider time,
        CancellationToken stop
    )
    {
        using var exited = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var started = ClusterFounding.WaitForStoreAsync(store, time, StartLimit, exited.Token);
        while (await Task.WhenAny(started, Task.Delay(ExitPoll, time, stop)) != started)
        {
            if (await etcd.IsAsideRunningAsync(stop))
                continue;
            await exited.CancelAsync();
            throw new HoldfastException(
                ErrorKind.Unavailable,
                DamagedCode,
                $"This node's copy of the store is damaged: etcd cannot start with {etcd.DataDirectory}.",
                "See log/etcd.log in the state directory. Use another voter, or if none has an intact copy, "
                    + "run 'holdfast cluster recover --from BACKUP'."
            );
        }

        await started;
    }

    private static void Duplicate(string from, string to)
    {
        Directory.CreateDirectory(to, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        foreach (var folder in Directory.EnumerateDirectories(from))
            Duplicate(folder, Path.Combine(to, Path.GetFileName(folder)));
        foreach (var file in Directory.EnumerateFiles(from))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }
}
