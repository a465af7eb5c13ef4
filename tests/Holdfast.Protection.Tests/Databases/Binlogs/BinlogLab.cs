using Holdfast.Protection.Databases;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

/// <summary>A vault, and the servers that are backed up into it as "shop" or restored from it.</summary>
internal sealed class BinlogLab(string engine, VaultRepository vault) : IAsyncDisposable
{
    private readonly List<BinlogServer> _servers = [];

    public string Folder { get; } = PostgresServer.MakeFolder("holdfast-binlog-");

    public VaultRepository Vault => vault;

    public DatabaseRehearsal Rehearsal => new(DatabaseEngines.Create(engine, Options), vault, TimeProvider.System);

    public bool HasNamespaces { get; set; } = true;

    public bool AcceptsStatements { get; set; }

    /// <summary>Gets the warnings of the last restore.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    private DatabaseOptions Options =>
        new()
        {
            Name = "shop",
            AcceptsStatements = AcceptsStatements,
            Programs = engine == "mysql" ? MySqlFactAttribute.Programs : null,
            Unshare = HasNamespaces ? ServerSandbox.DefaultUnshare : "false",
        };

    public static async Task<BinlogLab> CreateAsync(string engine)
    {
        using var password = new VaultPassword("secret");
        var lab = new BinlogLab(
            engine,
            await VaultRepository.InitAsync(
                new MemoryBackend(),
                password,
                new() { KeyDerivation = new ScryptParameters(1024, 8, 1) },
                default
            )
        );
        PostgresServer.Run("chown", "nobody", lab.Folder);
        return lab;
    }

    public static async Task<string> CodeOfAsync(Task failing) =>
        (await Assert.ThrowsAsync<HoldfastException>(() => failing)).Code;

    /// <summary>A server on a new directory. It is not started.</summary>
    public BinlogServer NewServer()
    {
        _servers.Add(new(engine, $"{Folder}/{_servers.Count}"));
        return _servers[^1];
    }

    public BinlogServer StartShop(params string[] options)
    {
        var server = NewServer().Initialize().Start(options);
        server.Ask("create database shop; create table shop.orders (id int, note text)");
        return server;
    }

    public DatabaseOptions OptionsOf(BinlogServer server) =>
        Options with
        {
            DataFolder = server.Data,
            Socket = server.Socket,
            CloneDirectory = Folder,
        };

    public Task<DatabaseBackupResult> BackUpAsync(BinlogServer server) => BackUpAsync(OptionsOf(server));

    public Task<DatabaseBackupResult> BackUpAsync(DatabaseOptions options) =>
        new DatabaseBackup(vault, TimeProvider.System).RunAsync(
            DatabaseEngines.Create(engine, options),
            DatabaseBackupType.Full,
            null,
            default
        );

    public async Task<LogBackupResult> SaveLogAsync(BinlogServer server)
    {
        await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, default);
        return await DatabaseEngines.Create(engine, OptionsOf(server)).SaveLogAsync(vault, held, null, default);
    }

    public async Task<IReadOnlyList<DatabaseSnapshot>> ChainAsync()
    {
        await vault.LoadIndexAsync(default);
        return await DatabaseCatalog.ListAsync(vault, default);
    }

    public async Task<BinlogServer> RestoreAsync(
        RecoveryTarget target,
        bool replace = false,
        IReadOnlyList<DatabaseSnapshot>? chain = null,
        string? from = null
    )
    {
        var server = NewServer();
        DatabaseRestoreRequest request = new()
        {
            Vault = vault,
            Chain = chain ?? await ChainAsync(),
            Folder = server.Data,
            Target = target,
            Base = from,
            ReplaceSource = replace,
        };
        Warnings = (await DatabaseEngines.Create(engine, Options).RestoreAsync(request, default)).Warnings;
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        _servers.ForEach(server => server.Dispose());
        await vault.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }
}
