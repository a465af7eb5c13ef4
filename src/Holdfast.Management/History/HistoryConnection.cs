using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Repository;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Management.History;

/// <summary>Points the repository at the location in the cluster store, and follows a database role's primary.</summary>
internal sealed class HistoryConnection
{
    private readonly AgentLink _agent;
    private readonly Documents _documents;
    private readonly ManagementOptions _options;
    private readonly TimeProvider _time;
    private bool _hasLogin;

    public HistoryConnection(
        AgentLink agent,
        Documents documents,
        ManagementOptions options,
        TimeProvider time,
        ILogger<RepositoryDatabase> logger
    )
    {
        (_agent, _documents, _options, _time) = (agent, documents, options, time);
        Database = Wanted;
        Repository = new(OptionsWithoutLogin(Database), options.Epoch, time, logger);
    }

    /// <summary>Gets the repository. The creator of this class disposes it.</summary>
    public RepositoryDatabase Repository { get; }

    public HistoryLocation Location =>
        _documents.Find(HistoryLocation.Document, RestJson.Default.HistoryLocation) ?? HistoryLocation.Default;

    /// <summary>Gets whether the role's resource names a database, which overrides the stored location.</summary>
    public bool IsExternal => _options.Database is not null;

    /// <summary>Gets whether the repository is this node's SQLite file.</summary>
    public bool IsLocal => !IsExternal && Database is null;

    /// <summary>Gets the database role that the repository points at.</summary>
    public string? Database { get; private set; }

    /// <summary>Gets whether that role has a synchronous standby; null until that is known.</summary>
    public bool? HasStandby { get; private set; }

    /// <summary>Gets the database role that it should point at.</summary>
    public string? Wanted => IsExternal ? null : Location.Database;

    public Task ChangeAsync(
        Func<HistoryLocation, HistoryLocation> change,
        DocumentAudit? audit,
        CancellationToken cancellationToken
    ) =>
        _documents.ChangeAsync(
            HistoryLocation.Document,
            RestJson.Default.HistoryLocation,
            present => change(present ?? HistoryLocation.Default),
            audit,
            cancellationToken
        );

    /// <summary>Leaves the current database for another. A role stays unavailable until <see cref="RefreshAsync"/>.</summary>
    public async Task SwitchAsync(string? database)
    {
        await Repository.UseAsync(OptionsWithoutLogin(database));
        (Database, HasStandby, _hasLogin) = (database, null, false);
    }

    /// <summary>Reconnects if the role's primary, members or credentials have changed.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (Database is not { } role)
            return;
        RepositoryOptions options;
        try
        {
            var login = await _agent.CallAsync(HistoryStorageApi.GetLogin.At(role), cancellationToken);
            (options, HasStandby) = (OptionsOf(login), login.HasSynchronousStandby);
            _hasLogin = true;
        }
        catch (HoldfastException error)
        {
            // A working connection outlasts an outage of the agent or of the cluster store.
            if (_hasLogin && error.Kind != ErrorKind.NotFound)
                return;
            options = RepositoryOptions.Unresolved(role, error.Message);
        }

        if (options != Repository.Options)
            await Repository.UseAsync(options);
    }

    /// <summary>Opens a database role beside the repository. The caller disposes it.</summary>
    /// <exception cref="HoldfastException">It does not exist or does not accept writes.</exception>
    public async Task<RepositoryDatabase> OpenAsync(string role, CancellationToken cancellationToken)
    {
        var login = await _agent.CallAsync(HistoryStorageApi.GetLogin.At(role), cancellationToken);
        var database = new RepositoryDatabase(
            OptionsOf(login),
            _options.Epoch,
            _time,
            NullLogger<RepositoryDatabase>.Instance
        );
        try
        {
            await database.OpenAsync(cancellationToken);
            return database;
        }
        catch
        {
            await database.DisposeAsync();
            throw;
        }
    }

    internal static RepositoryOptions OptionsOf(HistoryLogin login) =>
        new()
        {
            Address =
                $"postgres://{HistoryLogin.Account}:{login.Password}@{string.Join(',', login.Hosts)}"
                + $"/{HistoryLogin.Account}?sslmode=verify-full",
            CaCertificate = login.CaCertificate,
        };

    private RepositoryOptions OptionsWithoutLogin(string? role) =>
        role is not null
            ? RepositoryOptions.Unresolved(role, "Connecting")
            : new() { Address = _options.Database ?? $"sqlite:{ManagementRole.HistoryIn(_options.StateDirectory)}" };
}
