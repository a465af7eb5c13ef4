using System.Collections.Concurrent;
using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Api;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Vaults;

/// <summary>The vaults: who they are, and which snapshots are in them. A helper on a node reads them.</summary>
internal sealed partial class VaultDesk(AgentLink agent, Documents documents, ClusterFollower follower, RepositoryDatabase repository, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (DateTimeOffset At, string Reason)> _trouble = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _outdated = new(StringComparer.Ordinal);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets every vault.</summary>
    public ImmutableArray<VaultRecord> All => documents.Find(VaultsRecord.Document, MachineJson.Default.VaultsRecord)?.Vaults ?? [];

    /// <summary>Finds a snapshot by its full ID. Null if the catalog lacks it or is unavailable.</summary>
    public async Task<SnapshotRow?> FindCatalogedAsync(VaultRecord vault, string id, CancellationToken stop)
    {
        try
        {
            return await repository.Snapshots.FindAsync(vault.Location, id, stop);
        }
        catch (HoldfastException error) when (error.Code == "repository.down")
        {
            return null;
        }
    }

    /// <summary>Gets what ends when the vaults are set anew, or what is in one has changed; who looks at them gets it before.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    /// <summary>Gets them as policies name them.</summary>
    public ImmutableArray<PolicyVault> ForPolicies => [.. All.Select(vault => vault.ForPolicies)];

    /// <summary>Every vault, with what the catalogue has of it.</summary>
    public async Task<IReadOnlyList<VaultInfo>> ListAsync(CancellationToken cancellationToken)
    {
        ImmutableArray<VaultRow> seen = [];
        try
        {
            seen = await repository.Vaults.ListAsync(cancellationToken);
        }
        catch (HoldfastException away) when (away.Code == "repository.down")
        {
            // Which vaults there are is known without it.
        }

        return [.. All.OrderBy(vault => vault.Name, StringComparer.Ordinal).Select(vault => seen.FirstOrDefault(row => row.Vault == vault.Location) is var row
            ? new VaultInfo(vault.Name, VaultPlace.Split(vault.Location).Place, vault.PasswordFile, vault.Node, row?.Snapshots, row?.Listed, TroubleOf(vault.Name)?.Reason, vault.HasLogin, RevisionOf(vault), vault.SheetUnsaved) : null!)];
    }

    /// <summary>When and why a vault could not be listed the last time; null when it could, or this owner did not try.</summary>
    public (DateTimeOffset At, string Reason)? TroubleOf(string name) => _trouble.TryGetValue(name, out var trouble) ? trouble : null;

    /// <summary>Says that the catalogue of a vault is not what is in it any more: it is listed soon.</summary>
    public void Outdate(string name)
    {
        _outdated[name] = true;
        _trouble.TryRemove(name, out _); // What was done to it may have mended it.
        TellChanged();
    }

    /// <summary>Whether <see cref="Outdate"/> was called since a vault was listed.</summary>
    public bool IsOutdated(string name) => _outdated.ContainsKey(name);

    /// <summary>Refuses what <see cref="PutAsync"/> would before it asks the vault, and changes nothing.</summary>
    /// <returns>The completed request, and the vaults that it was checked against.</returns>
    public (VaultPut Put, string Location, VaultLogin? Login, ImmutableArray<VaultRecord> Vaults) Validate(
        string name, VaultPut put)
    {
        var before = All;
        EntityName.Require(name, "vault");
        if (VaultPlace.ProblemOf(put.Location) is { } fault) throw Invalid("location", fault);
        // Else what is meant as a password there would be taken for a part of the address, and shown.
        if (put.Location.StartsWith("rest:", StringComparison.Ordinal) && !(Uri.TryCreate(put.Location["rest:".Length..], UriKind.Absolute, out var address) && address is { Scheme: "http" or "https", Host.Length: > 0 })) throw Invalid("location", "must have a valid URL after rest:.");
        var present = before.FirstOrDefault(vault => vault.Name == name);
        if (PasswordRules.Validate(put, present) is var (field, problem)) throw Invalid(field, problem);
        put = put with { PasswordFile = put.PasswordFile ?? present?.PasswordFile };
        put = put with { Node = NodeName.Normalize(put.Node) };
        if (put.Node is { } node && follower.Status?.Nodes.All(known => known.Name != node) == true) throw Invalid("node", $"'{node}' does not exist.");
        // A login that is written into the address is a login all the same: the address is shown to everybody.
        var (location, written) = VaultPlace.Split(put.Location);
        RequireUnchanged(name, put with { Location = location }, before);
        // One that was kept in the address before goes on where it does.
        var login = put.Login ?? written ?? before.Where(vault => vault.Name == name).Select(vault => VaultPlace.Split(vault.Location)).FirstOrDefault(old => old.Place == location).Login;
        if (login is not null && !VaultPlace.TakesLogin(location)) throw Invalid("login", "applies only to rest: and s3: vaults.");
        if (login is { User.Length: > 0, Password: null or "" }) throw Invalid("login.password", "is missing.");
        RequirePasswordKept(present, put with { Location = location });
        // A failed attempt to create it must not change the credentials of the vault that is there.
        if (put.Create && before.FirstOrDefault(vault => vault.Location == location) is { } twin) throw Invalid("location", $"is already registered as vault {twin.Name}.");
        return (put, location, login, before);
    }

    /// <summary>Makes or changes a vault's name; the vault itself is not touched unless it is created.</summary>
    /// <returns>A warning about the vault that was created, if any.</returns>
    /// <exception cref="HoldfastException">
    /// Codes <c>vault.invalid</c>, <c>vault.changed</c>, <c>vault.sheet-unsaved</c>, or what the vault says.
    /// </exception>
    public async Task<string?> PutAsync(string name, VaultPut put, Person by, CancellationToken cancellationToken)
    {
        (put, var location, var login, var before) = Validate(name, put);
        var present = before.FirstOrDefault(vault => vault.Name == name);

        // Credentials that are entered again change neither the jobs nor the recovery sheet.
        if (login is not null && present is { HasLogin: true } && present.Location == location
            && login == await FindLoginAsync(present, by, cancellationToken))
            login = null;
        var isSamePassword = put.VaultPassword is not null && present is not null
            && put.VaultPassword == await FindPasswordAsync(present, by, cancellationToken);
        if (login is not null) await KeepLoginAsync(location, string.IsNullOrEmpty(login.User) ? null : login, by, cancellationToken); // First: a vault that is known is used.
        var has = login is null ? before.Any(vault => vault.Location == location && vault.HasLogin) : !string.IsNullOrEmpty(login.User);
        var next = new VaultRecord(name, location, put.PasswordFile ?? "", put.Node);
        if (isSamePassword) await LookAsync(next, null, new LookRequest(LookKind.Keys), cancellationToken);
        var (file, warning) = isSamePassword ? (next.PasswordFile, null)
            : await PreparePasswordAsync(next, put, by, cancellationToken);
        _trouble.TryRemove(name, out _); // It may be mended by this.
        await ChangeAsync(
            vaults =>
            {
                RequireUnchanged(name, put with { Location = location }, vaults); // Again, on what is there at that moment.
                var current = vaults.FirstOrDefault(vault => vault.Name == name);
                // The password that is kept, or created, belongs to the registration that was read.
                if (current?.PasswordFile != present?.PasswordFile && current?.PasswordFile != file) throw Revisions.Changed("vault.changed", $"vault {name}", present is null ? Revisions.None : "", current is null ? Revisions.None : "");
                if (current?.PasswordFile != file || current.Location != location) RequirePasswordKept(current, put with { Location = location });
                var record = new VaultRecord(name, location, file, put.Node, has) { SheetUnsaved = PasswordRules.IsSheetUnsaved(current, location, file, login is not null) };
                return [.. vaults.Where(vault => vault.Name != name).Select(vault => vault.Location == location ? vault with { HasLogin = has } : vault), record];
            }, $"set vault {name}", by, cancellationToken);
        await ForgetLoginsAsync(before, by, cancellationToken);
        return warning;
    }

    /// <summary>Forgets a vault's name; the vault itself is not touched.</summary>
    /// <exception cref="HoldfastException">Codes <c>vault.not-found</c>, <c>vault.sheet-unsaved</c>.</exception>
    public async Task RemoveAsync(string name, Person by, CancellationToken cancellationToken)
    {
        Require(name);
        var before = All;
        await ChangeAsync(
            vaults =>
            {
                PasswordRules.RequireSavedSheet(vaults.FirstOrDefault(vault => vault.Name == name), "unregister");
                return vaults.RemoveAll(vault => vault.Name == name);
            }, $"removed vault {name}", by, cancellationToken);
        await ForgetLoginsAsync(before, by, cancellationToken);
    }

    /// <summary>Lists a vault's snapshots into the catalogue.</summary>
    /// <returns>How many there are.</returns>
    public async Task<int> CatalogueAsync(string name, CancellationToken cancellationToken)
    {
        var vault = Require(name);
        var listed = time.GetUtcNow();
        _outdated.TryRemove(vault.Name, out _); // Before the look: what changes meanwhile is listed again.
        try
        {
            await repository.Snapshots.RefreshAsync(
                vault.Location, known => ListChangesAsync(vault, known, cancellationToken), listed, cancellationToken);
            _trouble.TryRemove(vault.Name, out _);
            var rows = await repository.Vaults.ListAsync(cancellationToken);
            return (int)rows.Where(row => row.Vault == vault.Location).Sum(row => row.Snapshots);
        }
        catch (HoldfastException wrong) when (!wrong.Code.StartsWith("repository.", StringComparison.Ordinal)) // That is no trouble of the vault's.
        {
            _trouble[vault.Name] = (listed, wrong.Message);
            throw;
        }
    }

    /// <summary>Has a node look at a vault.</summary>
    /// <param name="node">The node; null for the vault's own, or any that is up.</param>
    /// <returns>JSON, or JSON lines.</returns>
    /// <exception cref="HoldfastException">Code <c>vault.no-node</c>, or what the node says.</exception>
    public Task<byte[]> LookAsync(VaultRecord vault, string? node, LookRequest request, CancellationToken cancellationToken) =>
        agent.DownloadAsync(NodeVaultApi.Look.At(node ?? NodeFor(vault)), request with { Vault = vault.Location, PasswordFile = vault.PasswordFile }, cancellationToken);

    /// <summary>Has a node look at a vault, and returns the result of the helper that answers there.</summary>
    public async Task<TResult> LookAsync<TRequest, TResult>(HelperCall<TRequest, TResult> call, VaultRecord vault, string? node, LookRequest request, CancellationToken cancellationToken) =>
        LookOutput.Read(call, await LookAsync(vault, node, request, cancellationToken));

    /// <summary>A vault by its name, or by where it is.</summary>
    /// <exception cref="HoldfastException">Code <c>vault.not-found</c>.</exception>
    public VaultRecord Require(string name) => All.FirstOrDefault(vault => vault.Name == name || vault.Location == name)
        ?? throw new HoldfastException(ErrorKind.NotFound, "vault.not-found", $"Vault {name} is not registered.", "List vaults with 'holdfast vault list', or register one with 'holdfast vault set NAME location=… passwordFile=…'.",
            details: new(SuggestedAction.Show("vault")));

    /// <summary>Where the vault of a name is; the name itself when there is none of it, for it may be a place.</summary>
    public string LocationOf(string name) => All.FirstOrDefault(vault => vault.Name == name)?.Location ?? name;

    /// <summary>The node that is asked about a vault.</summary>
    /// <exception cref="HoldfastException">Code <c>vault.no-node</c>.</exception>
    public string NodeFor(VaultRecord vault) => vault.Node
        ?? follower.Status?.Nodes.FirstOrDefault(node => node.State == "up" && node.Kind == NodeKind.Member && node.Name == follower.Status.AnsweredBy)?.Name
        ?? follower.Status?.Nodes.FirstOrDefault(node => node.State == "up" && node.Kind == NodeKind.Member)?.Name
        ?? throw new HoldfastException(ErrorKind.Unavailable, "vault.no-node", $"No node with access to vault {vault.Name} is up.", "Start one and retry.");

    /// <summary>Has a node list a vault, which need not be registered.</summary>
    public IAsyncEnumerable<CatalogDelta> ListChangesAsync(
        VaultRecord vault, IReadOnlyList<CatalogRange> known, CancellationToken cancellationToken)
    {
        var node = NodeFor(vault); // The same for every page: another node may have another vault at that path.
        return CatalogListing.ReadAsync(known, request => LookAsync(vault, node, request, cancellationToken));
    }

    // A new sealed password is tried on the vault before it replaces the old one. A file can change at any time, and another node may have another vault at that path.
    private static void RequirePasswordKept(VaultRecord? present, VaultPut put)
    {
        if (put.Location != present?.Location) PasswordRules.RequireSavedSheet(present, "change the location of");
        else if (put.VaultPassword is null ? put.PasswordFile != present.PasswordFile : put.Node != present.Node) PasswordRules.RequireSavedSheet(present, "replace the password of");
    }

    private static void RequireUnchanged(string name, VaultPut put, ImmutableArray<VaultRecord> vaults) =>
        Revisions.Require(put.Revision, vaults.FirstOrDefault(vault => vault.Name == name)?.AsSet, put with { Login = null, Revision = null }, RestJson.Default.VaultPut, "vault.changed", $"vault {name}");

    private Task KeepLoginAsync(string location, VaultLogin? login, Person by, CancellationToken cancellationToken) =>
        agent.CallAsync(NodeVaultApi.PutLogin, new VaultLoginPut(location, login), cancellationToken, by.Caller);

    /// <summary>Forgets the logins for places where no vault is known any more.</summary>
    private async Task ForgetLoginsAsync(ImmutableArray<VaultRecord> before, Person by, CancellationToken cancellationToken)
    {
        foreach (var place in before.Where(vault => vault.HasLogin).Select(vault => vault.Location).Except(All.Select(vault => vault.Location)).ToList()) await KeepLoginAsync(place, null, by, cancellationToken);
    }

    private async Task ChangeAsync(Func<ImmutableArray<VaultRecord>, ImmutableArray<VaultRecord>> change, string what, Person by, CancellationToken cancellationToken)
    {
        await documents.ChangeAsync(VaultsRecord.Document, MachineJson.Default.VaultsRecord, record => (record ?? new()).With(change(record?.Vaults ?? [])), by.Did(what), cancellationToken);
        TellChanged();
    }

    private void TellChanged() => Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();

    private static HoldfastException Invalid(string field, string message) =>
        new(ErrorKind.Invalid, "vault.invalid", $"{field}: {message}", "Nothing was changed.",
            details: new(InvalidKeys: [new(field, message)]));
}
