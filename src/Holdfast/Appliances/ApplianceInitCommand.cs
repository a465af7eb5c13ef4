using System.CommandLine;
using System.Net;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Consoles;
using Holdfast.Cli.Declarations;
using Holdfast.Cli.Output;
using Holdfast.Cli.Roles;
using Holdfast.Cli.Vaults;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Appliances;

/// <summary><c>holdfast appliance init</c>. Each step does only what is missing, so it can be repeated.</summary>
internal sealed class ApplianceInitCommand
{
    // The names of its jobs and roles begin with it.
    private const int LongestName = 40;

    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(3);

    private readonly Argument<string> _cluster = new("CLUSTER")
    {
        Description = "The cluster to protect. Its vault and its login get this name.",
    };
    private readonly Option<string?> _address = Arguments.Text(
        "--address",
        "This machine's IP address, as the cluster's nodes reach it. Required the first time.",
        "ADDRESS"
    );
    private readonly Option<int?> _port = new("--port")
    {
        Description = $"The vault server's TCP port. Default: {Appliance.DefaultPort}.",
        HelpName = "PORT",
    };
    private readonly Option<string?> _directory = Arguments.Text(
        "--directory",
        $"Where to keep vaults, secrets and recovered volumes. Default: {Appliance.DefaultDirectory}.",
        "DIR"
    );
    private readonly Option<string?> _passwordFile = Arguments.Text(
        "--password-file",
        "A file with the vault's password, which is copied. Default: a generated password.",
        "FILE"
    );
    private readonly Option<string?> _from = Arguments.Text(
        "--from",
        "Copy all snapshots from this off-site vault or seed disk. --password-file must open it.",
        "URL"
    );
    private readonly Option<string?> _keepWithin = Arguments.Text(
        "--keep-within",
        "Each week, forget snapshots that are this much older than the newest, such as 90d. Default: keep all.",
        "DURATION"
    );
    private readonly ConnectionOptions _connection = new();

    public static Verb Create() => new ApplianceInitCommand().Build();

    private static Task CreateClusterAsync(Invocation run, Appliance appliance, CancellationToken cancellationToken)
    {
        // On etcd, because an embedded store has no certificate and serves its console only on loopback.
        // With long leases, because no other node could take over.
        var request = new CreateClusterRequest(
            Appliance.ClusterName,
            appliance.Node,
            appliance.Address,
            TimingProfile.Wan.Name,
            Management: true
        );
        var steps = run.Agent.FollowAsync(AgentApi.CreateCluster, request, cancellationToken);
        return ProgressView.FollowAsync(run.Report, "Creating a single-node cluster…", steps, cancellationToken);
    }

    private static void RequireUnchanged(string option, object? given, object present)
    {
        if (given is not null && !given.Equals(present))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "appliance.differs",
                $"This appliance was set up with {option} {present}, not {given}. Nothing was changed.",
                $"Omit {option}."
            );
        }
    }

    private Verb Build()
    {
        var verb = new Verb(
            "init",
            "Set up this machine as an appliance, or add a cluster to it. Running it again changes nothing.",
            "holdfast appliance init office --address 10.0.0.50 --keep-within 90d",
            "holdfast appliance init office --address 10.0.0.50 --from /mnt/seed/vault --password-file vault.password"
        )
        {
            _cluster,
            _address,
            _port,
            _directory,
            _passwordFile,
            _from,
            _keepWithin,
        };
        _connection.AddTo(verb);
        return verb.Does(RunAsync);
    }

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        Validate(run);
        var (cluster, from) = (run.Get(_cluster), run.Get(_from));
        var agent = await run.Agent.CallAsync(AgentApi.Get, cancellationToken);
        if (agent.Cluster is not (null or Appliance.ClusterName))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "appliance.in-cluster",
                $"This machine is a node of cluster {agent.Cluster}. An appliance must outlive the cluster.",
                "Run the command on a machine that belongs to no cluster."
            );
        }

        if (
            agent.Cluster is not null
            && (await run.Agent.CallAsync(RoleApi.List, cancellationToken)).All(role =>
                role.Name != ManagementRole.Name.Value
            )
        )
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "management.away",
                "This appliance has no role 'management'. Nothing was changed.",
                ManagementRole.AddHint
            );
        }

        var present = await Appliance.FindAsync(run.Agent, cancellationToken);
        var appliance = Choose(run, present, agent.Node ?? Arguments.HostName());
        var (path, passwordFile) = (appliance.VaultOf(cluster), appliance.PasswordFileOf(cluster));
        var vault = new ApplianceVault(run, _connection, path, passwordFile, run.Get(_passwordFile));
        if (!vault.HasPassword && (from is not null || vault.Exists))
        {
            throw new UsageException(
                "password-missing",
                $"The password of the vault {(from is null ? path : "in --from")} is missing.",
                "Use --password-file."
            );
        }

        // Both vaults must open before anything is changed.
        await vault.VerifyAsync(cancellationToken);
        await using var source = from is null ? null : await vault.OpenAsync(from, cancellationToken);

        if (agent.Cluster is null)
            await CreateClusterAsync(run, appliance, cancellationToken);
        CreateFiles(appliance, cluster, isNew: present is null, run.Surroundings.Time);
        await vault.EnsureAsync(source, cancellationToken);
        if (present is null)
            await ApplyCommand.ApplyAsync(run.Agent, appliance.DeclareVaultServer(), false, cancellationToken);
        if (run.Get(_keepWithin) is { } within)
            await ApplyCommand.ApplyAsync(
                run.Agent,
                appliance.DeclareRetention(cluster, within),
                false,
                cancellationToken
            );
        await RoleWait.UntilAsync(
            run,
            [Appliance.VaultRole, ManagementRole.Name.Value],
            "Starting the vault server and the console…",
            StartLimit,
            role => role is { State: "online" } or { Desired: DesiredState.Offline },
            before: null,
            cancellationToken
        );
        var skipped = source is null ? null : await vault.CopyFromAsync(source, cancellationToken);

        var account = new ConsoleAccount(run.Agent, run.Surroundings.Time);
        var hasNoUsers = await account.IsEmptyAsync(cancellationToken);
        if ((await run.Agent.CallAsync(VaultApi.List, cancellationToken)).All(known => known.Name != cluster))
            await run.Agent.CallAsync(VaultApi.Put.At(cluster), new VaultPut(path, passwordFile), cancellationToken);

        var status = await ApplianceStatus.ReadAsync(run, appliance, cancellationToken) with
        {
            OneTimePassword = hasNoUsers
                ? await account.OneTimePasswordAsync("admin", AccessLevel.Admin, cancellationToken)
                : null,
        };
        run.Report.Result(status, ApplianceJson.Default.ApplianceStatus, _ =>
        {
            ApplianceText.WriteStatus(run.Report, status);
            ApplianceText.WriteNextSteps(run.Report, appliance, cluster);
        });

        // Last, because a recovery from the intact snapshots needs a complete appliance.
        if (skipped is not null)
            throw skipped;
    }

    private static void CreateFiles(Appliance appliance, string cluster, bool isNew, TimeProvider time)
    {
        try
        {
            foreach (var directory in (string[])[appliance.Directory, appliance.Secrets, appliance.Vaults])
                ApplianceSecrets.CreateDirectory(directory);
            if (isNew)
                ApplianceSecrets.EnsureCertificate(appliance, time.GetUtcNow());
            ApplianceSecrets.EnsureLogin(appliance, cluster);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "appliance.directory",
                $"{appliance.Directory} cannot be written: {error.Message.TrimEnd('.')}.",
                "Run the command again as root, or with another --directory.",
                error
            );
        }
    }

    private void Validate(Invocation run)
    {
        if (EntityName.Require(run.Get(_cluster), "cluster").Length > LongestName)
            throw new UsageException("name-too-long", $"CLUSTER can have at most {LongestName} characters.");
        if (run.Get(_address) is { } text && !(IPAddress.TryParse(text, out var address) && $"{address}" == text))
            throw new UsageException("address-invalid", $"--address '{text}' is not an IP address such as 10.0.0.50.");
        if (run.Get(_port) is < 1 or > IPEndPoint.MaxPort)
            throw new UsageException("port-invalid", $"--port must be from 1 to {IPEndPoint.MaxPort}.");
        if (run.Get(_directory) is "" || run.Get(_from) is "")
            throw new UsageException("path-empty", "--directory and --from cannot be empty.");
        if (run.Get(_keepWithin) is { } within)
            KeepText.Read(new Dictionary<string, string> { ["within"] = within });
    }

    private Appliance Choose(Invocation run, Appliance? present, string node)
    {
        var directory = run.Get(_directory) is { } path
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))
            : null;
        if (present is null)
        {
            var address = run.Get(_address) ?? throw Arguments.AddressMissing();
            return new(node, address, run.Get(_port) ?? Appliance.DefaultPort, directory ?? Appliance.DefaultDirectory);
        }

        RequireUnchanged("--address", run.Get(_address), present.Address);
        RequireUnchanged("--port", run.Get(_port), present.Port);
        RequireUnchanged("--directory", directory, present.Directory);
        return present;
    }
}
