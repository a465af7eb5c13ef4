using System.Buffers.Binary;
using System.Collections.Concurrent;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>A vault in memory with generated WAL. Each node has a cache, and each run opens the vault anew.</summary>
internal sealed class WalLab : IAsyncDisposable
{
    public const int SegmentBytes = 1 << 20;

    private readonly TempDirectory _folder = new("holdfast-wal-");

    public VaultRepository Vault { get; private set; } = null!;

    public TestClock Clock { get; } = new();

    /// <summary>Gets the requests since the start of the last WAL backup.</summary>
    public ConcurrentQueue<BackendCall> Calls { get; } = [];

    public Func<BackendCall, Fault> Faults { get; set; } = _ => Fault.None;

    public WalSpool Spool => new(PathOf("spool"));

    public bool HasListed =>
        Calls.Any(call =>
            call
                is {
                    Operation: BackendOperation.List or BackendOperation.Load,
                    File.Kind: VaultFileKind.Snapshot or VaultFileKind.Index
                }
        );

    public static async Task<WalLab> CreateAsync()
    {
        var lab = new WalLab();
        using var password = new VaultPassword("secret");
        var options = new VaultInitOptions { KeyDerivation = new ScryptParameters(1024, 8, 1) };
        lab.Vault = await VaultRepository.InitAsync(
            new FaultyBackend(new MemoryBackend(), Record),
            password,
            options,
            default
        );
        Directory.CreateDirectory(lab.Spool.Folder);
        return lab;

        Fault Record(BackendCall call)
        {
            lab.Calls.Enqueue(call);
            return lab.Faults(call);
        }
    }

    public static string NameOf(ulong number) => new WalSegment(1, number).Name(SegmentBytes);

    public static byte[] Segment(ulong number, ulong system = 7, int seed = 0)
    {
        var content = new byte[SegmentBytes];
        new Random((int)number + seed).NextBytes(content.AsSpan(0, 16 << 10));
        BinaryPrimitives.WriteUInt16LittleEndian(content, 0xD110);
        BinaryPrimitives.WriteUInt16LittleEndian(content.AsSpan(2), 2);
        BinaryPrimitives.WriteUInt64LittleEndian(content.AsSpan(8), number * SegmentBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(content.AsSpan(24), system);
        BinaryPrimitives.WriteUInt32LittleEndian(content.AsSpan(32), SegmentBytes);
        return content;
    }

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    /// <summary>Stores each segment in a run of its own, and returns the last result.</summary>
    public async Task<DatabaseBackupResult> StoreAsync(ulong[] numbers, string node = "a", int seed = 0)
    {
        DatabaseBackupResult? last = null;
        foreach (var number in numbers)
        {
            File.WriteAllBytes(Spool.PathOf(NameOf(number)), Segment(number, seed: seed));
            File.SetLastWriteTimeUtc(Spool.PathOf(NameOf(number)), Clock.Now.UtcDateTime);
            last = (await RunAsync(node)).Stored;
        }

        return last!;
    }

    public async Task<VaultRepository> OpenAsync(string node = "a")
    {
        using var password = new VaultPassword("secret");
        var options = new VaultOptions { IndexCache = new(PathOf(node)) };
        return await VaultRepository.OpenAsync(Vault.Backend, password, options, default);
    }

    public async Task<LogBackupResult> RunAsync(string node = "a")
    {
        Calls.Clear();
        Clock.Now += TimeSpan.FromSeconds(20);
        await using var vault = await OpenAsync(node);
        await using var held = await VaultLock.ShareAsync(vault, Clock, default);
        return await new PostgresLogBackup(vault, held, Clock).RunAsync("orders", Spool, default);
    }

    /// <summary>Adds a base backup that has only its own segment.</summary>
    public async Task AddBaseAsync(ulong number, params KeyValuePair<string, string>[] details)
    {
        var now = Clock.Now += TimeSpan.FromSeconds(1);
        var node = new Node { Name = "", Type = NodeType.File };
        node = await TreeEditor.FileAsync(Vault, node, NameOf(number), Segment(number), now, default);
        foreach (var name in (string[])["pg_wal", "data", "root"])
            node = TreeEditor.Folder(node, name, (await new Tree([node]).SaveAsync(Vault, default)).Id, now);
        await Vault.FlushAsync(default);
        var position = new PostgresBase
        {
            Timeline = 1,
            Start = new((number * SegmentBytes) + 40),
            Stop = new((number * SegmentBytes) + 256),
            StopTime = now,
            ReadFrom = now,
            ServerStart = null,
            NextTransaction = 1,
            SegmentBytes = SegmentBytes,
            Role = "postgres",
        };
        var facts = new DatabaseFacts
        {
            Engine = PostgresEngine.EngineName,
            Id = "7",
            Name = "orders",
            Type = DatabaseBackupType.Full,
            Details = [.. position.Format(), .. details],
        };
        facts = await ChainSequence.AssignAsync(Vault, facts, await ChainAsync(), default);
        var snapshot = DatabaseSnapshots.Make(facts, new(node.Subtree!.Value, new(), true), ["/data"], null, now, now);
        await SnapshotFiles.SaveAsync(Vault, snapshot, default);
    }

    public Task<IReadOnlyList<DatabaseSnapshot>> ChainAsync() => DatabaseCatalog.ListAsync(Vault, default);

    /// <summary>The names of the WAL files that a restore would use.</summary>
    public async Task<IEnumerable<string>> PlanAsync(RecoveryTarget target, string? until = null)
    {
        await Vault.LoadIndexAsync(default);
        var chain = await new MergedLogs(Vault, Assert.Fail).UntilAsync(await ChainAsync(), until, default);
        var reader = new PostgresChainReader(Vault, chain);
        Calls.Clear();
        return (await reader.PlanAsync(target, null, default)).Plan.Log.Select(file => file.Node.Name);
    }

    public async ValueTask DisposeAsync()
    {
        await Vault.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>A clock that the test sets. Short pauses, such as a lock's, take no time.</summary>
    internal sealed class TestClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime.TotalSeconds is > 0 and < 1 ? TimeSpan.Zero : dueTime, period);
    }
}
