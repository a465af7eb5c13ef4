using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Fleet.Browsing;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Holdfast.Fleet.Scripts;
using Holdfast.Hosting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Volumes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Fleet.Admin;

/// <summary>Serves <see cref="FleetApi"/> on the Unix socket. The agent authorizes each request.</summary>
internal sealed class AdminEndpoints(IEndpointRouteBuilder app, FleetServices fleet, Func<string> url)
{
    private readonly StatusReport _status = new(fleet);
    private readonly SnapshotBrowser _browser = new(fleet.Vaults);

    public void Map()
    {
        Map(FleetApi.Get, _ => _status.Describe(url()));
        Map(FleetApi.GetMachine, http =>
            _status.Detail(MachineOf(http)) with
            {
                Vault = new VaultReport(fleet, MachineOf(http)).Detail(),
            }
        );
        Map(FleetApi.GetLog, http => new(MachineOf(http).ReadLog(Part(http, "run"))));
        MapAsync(FleetApi.CreateEnrollment, async http =>
            await fleet.Enrollment.CreateTokenAsync(await ReadAsync<FleetEnrollmentRequest>(http), url())
        );
        Map(FleetApi.ListTokens, _ => new(fleet.Tokens.List()));
        Map(FleetApi.RevokeToken, http =>
        {
            fleet.Tokens.Revoke(Part(http, "name"));
            return new($"Token {Part(http, "name")} is revoked. The machines that used it stay enrolled.");
        });
        Map(FleetApi.AcceptClone, http => new(fleet.Clones.Accept(MachineOf(http), Part(http, "id"))));
        Map(FleetApi.ListActivities, _ =>
            new([
                .. fleet
                    .Machines.All.OrderBy(one => one.Name, StringComparer.Ordinal)
                    .SelectMany(fleet.Activities.List),
            ])
        );
        Map(FleetApi.Cancel, (http, request) => new(fleet.Activities.Cancel(MachineOf(http), request)));
        Map(FleetApi.PutMachine, (http, settings) => PutMachine(MachineOf(http), settings));
        Map(FleetApi.Run, http => new(fleet.Runs.RequestRun(MachineOf(http))));
        Map(FleetApi.Revoke, http =>
        {
            fleet.Enrollment.Revoke(MachineOf(http));
            return new($"Machine {Part(http, "name")} is revoked. Its backups are kept.");
        });
        MapAsync(FleetApi.Delete, async http =>
        {
            await fleet.Enrollment.DeleteAsync(Part(http, "name"));
            return new Done($"Machine {Part(http, "name")} and its vault were deleted. Off-site copies are kept.");
        });
        MapAsync(FleetApi.ListSnapshots, http =>
            _browser.ListSnapshotsAsync(
                MachineOf(http),
                [.. VaultPruning.Expired(fleet, MachineOf(http)).Select(arrival => arrival.Id)],
                fleet.Jobs.For(MachineOf(http)),
                http.RequestAborted
            )
        );
        MapAsync(FleetApi.ListFiles, http =>
            _browser.ListFilesAsync(MachineOf(http), Part(http, "id"), PathOf(http), http.RequestAborted)
        );
        MapAsync(FleetApi.Forget, ForgetAsync);
        Map(FleetApi.AcceptChange, http => AcceptChange(MachineOf(http)));
        MapRaw(FleetApi.Download, DownloadAsync);
        MapAsync(FleetApi.DescribeRestore, async http => (await PlanRestoreAsync(http, isManual: true)).Commands);
        MapAsync(FleetApi.Restore, async http => new Done(
            fleet.Runs.RequestRestore(MachineOf(http), (await PlanRestoreAsync(http, isManual: false)).Request)
        ));
        Map(FleetApi.Check, http => new MaintenanceRequests(fleet, MachineOf(http)).Check());
        Map(FleetApi.Repair, http => new MaintenanceRequests(fleet, MachineOf(http)).Repair());
        Map(FleetApi.Prune, http => new MaintenanceRequests(fleet, MachineOf(http)).Prune());
        Map(FleetApi.Copy, http => new MaintenanceRequests(fleet, MachineOf(http)).Copy());
        Map(FleetApi.CompleteRecovery, _ => new(fleet.Recovery.Complete()));
        Map(FleetApi.ReplaceAuthority, _ => ReplaceAuthority());
        MapAsync(FleetApi.RotateSecret, async http =>
        {
            fleet.Keys.Rotate((await BodyAsync(http, FleetJson.Default.FleetSecretRotation)).Secret);
            return new Done(
                "The fleet's secret was rotated. Back up the cluster's configuration now: "
                    + "earlier backups of it no longer open the fleet's vaults."
            );
        });
        Map(FleetApi.PutJobs, (_, list) =>
        {
            fleet.Jobs.Replace(list);
            return new($"The fleet's jobs were replaced with revision {list.Revision}.");
        });
        app.MapMethods(FleetServerLink.ClusterDataPath, ["PUT"], http =>
            AnswerAsync(http, FleetJson.Default.FleetLoginNames, async () =>
                fleet.Jobs.Accept(await BodyAsync(http, FleetJson.Default.FleetClusterData))
            )
        );
    }

    private static string PathOf(HttpContext http) => http.Request.Query["path"].ToString();

    private static async Task<T> ReadAsync<T>(HttpContext http)
    {
        // The management service that sends the jobs may be of a newer release.
        if (typeof(T) != typeof(FleetJobList))
            RequestValidator.ValidateFields(await RequestValidator.PeekJsonAsync(http), ContractJson.Of<T>());
        return await BodyAsync(http, ContractJson.Of<T>());
    }

    private static Done PutMachine(Machine machine, FleetMachineSettings settings)
    {
        EnrollmentService.Validate(settings);
        machine.Update(record => record with { Settings = settings });
        machine.Vault.UploadError = null;
        return new($"The settings of machine {machine.Name} were saved.");
    }

    private static Done AcceptChange(Machine machine)
    {
        if (!SuspectArrivals.IsOpen(machine.Record))
            return new($"Machine {machine.Name} has no suspect change.");
        machine.Update(SuspectArrivals.Accepted);
        return new($"The change on machine {machine.Name} is accepted. Its next prune applies the usual rules.");
    }

    private Machine MachineOf(HttpContext http) => fleet.Machines.Get(Part(http, "name"));

    private async Task<Done> ForgetAsync(HttpContext http)
    {
        // Not 'latest', which could mean another snapshot by the time of an approval.
        var (machine, prefix) = (MachineOf(http), Part(http, "id"));
        if (prefix.Length < 8)
            throw FleetErrors.Invalid("Give at least 8 digits of the ID of the snapshot to delete.");
        var id = _browser.Resolve(machine, prefix);
        await new SnapshotRemoval(fleet.Vaults).ForgetAsync(machine, id, http.RequestAborted);
        return new(
            $"Snapshot {id[..8]} of {machine.Name} was deleted, but not its off-site copies. "
                + "The vault is pruned when it is idle."
        );
    }

    private Task DownloadAsync(HttpContext http)
    {
        // ZipArchive writes the end of each entry synchronously.
        http.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = true;
        return FileAsync(http, begin =>
            _browser.DownloadAsync(MachineOf(http), Part(http, "id"), PathOf(http), begin, http.RequestAborted)
        );
    }

    /// <summary>Validates a restore, and resolves its snapshot.</summary>
    private async Task<(FleetRestoreRequest Request, FleetRestoreCommands Commands)> PlanRestoreAsync(
        HttpContext http,
        bool isManual
    )
    {
        var (request, machine) = (await ReadAsync<FleetRestoreRequest>(http), MachineOf(http));
        var claims = machine.Claims ?? throw FleetErrors.NotEnrolled(machine.Name);
        if (request.OwnershipByName == true && !claims.ChecksRestores)
            throw FleetErrors.Invalid(
                $"ownershipByName: machine {machine.Name} needs Holdfast's own client, 0.3 or later."
            );
        var paths = (request.Paths ?? []).OfType<string>().Select(OtherVolumes.PatternOf);
        var use = new SnapshotUse { Selection = new() { Includes = new([.. paths]) } };
        var id = await _browser.ResolveAsync(machine, request.Snapshot ?? "", use, http.RequestAborted);
        var resolved = request with { Snapshot = id };
        _ = RunService.LinesOf(resolved);
        var database = SnapshotBrowser.RunOf(machine, resolved.Snapshot) is { Kind: "database" } run
            ? run.DataName
            : null;
        if (database is not null && (!isManual || resolved.Paths?.Any(path => path != "/") == true))
            throw FleetErrors.Invalid($"Database {database} is restored as a whole, with a command on the machine.");

        // Other clients keep numbers and links anyway, and know no option for that.
        if (!claims.ChecksRestores)
            resolved = resolved with { OwnershipByName = null, ReplaceSource = false };
        var commands = FleetScripts.Restore(machine.Name, claims.Client, claims.Os, resolved, database);
        return (resolved, commands with { Snapshot = id });
    }

    private Done ReplaceAuthority()
    {
        if (!fleet.Authority.TryBeginReplacement())
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.replacement-under-way",
                "The fleet server's CA is already being replaced.",
                "Wait until every machine has polled, or revoke those that will not."
            );
        }

        return new("A new CA was created. The server switches to it when every machine has fetched it.");
    }

    private void Map<T>(Contract<T> contract, Func<HttpContext, T> handle) =>
        MapAsync(contract, http => Task.FromResult(handle(http)));

    private void Map<TRequest, T>(Contract<TRequest, T> contract, Func<HttpContext, TRequest, T> handle) =>
        MapAsync(contract, async http => handle(http, await ReadAsync<TRequest>(http)));

    private void MapAsync<T>(Contract contract, Func<HttpContext, Task<T>> handle) =>
        MapRaw(contract, async http => await AnswerAsync(http, ContractJson.Of<T>(), async () => await handle(http)));

    private void MapRaw(Contract contract, RequestDelegate handle) =>
        app.MapMethods("/v1" + contract.Path, [contract.Method], async http =>
        {
            try
            {
                await handle(http);
            }
            catch (Exception error) when (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
            {
                var message = $"The fleet server failed: {error.Message}";
                await ProblemAsync(http, new(ErrorKind.Unavailable, "fleet.failed", message, "Check its disk."));
            }
        });
}
