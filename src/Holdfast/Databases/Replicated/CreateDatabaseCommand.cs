using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cli.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database create</c></summary>
internal sealed class CreateDatabaseCommand
{
    private readonly Argument<string> _name = SettingsOptions.Name();
    private readonly Option<string[]> _nodes = Arguments.List("--nodes", "The members, at least two.", "NODES");
    private readonly Option<string?> _address = Arguments.Text(
        "--address",
        "A virtual address that follows the primary.",
        "ADDRESS/PREFIX"
    );
    private readonly Option<string?> _readAddress = Arguments.Text(
        "--read-address",
        "A virtual address that follows a standby, in the role NAME-read.",
        "ADDRESS/PREFIX"
    );
    private readonly Option<int?> _port = new("--port")
    {
        Description = "The TCP port. The default is 5432.",
        HelpName = "PORT",
    };
    private readonly Option<string?> _data = Arguments.Text(
        "--data",
        "The data directory on each member. The default is /var/lib/postgresql/holdfast/NAME.",
        "DIR"
    );
    private readonly Option<string?> _user = Arguments.Text(
        "--user",
        "The account that runs the servers. The default is postgres.",
        "ACCOUNT"
    );
    private readonly Option<string?> _adopt = Arguments.Text(
        "--adopt",
        "A stopped database that becomes the first primary: NODE:/PATH, or NODE:VERSION/CLUSTER for Debian's layout.",
        "DATABASE"
    );
    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Check the members and print the YAML without creating anything.",
    };
    private readonly Option<bool> _noWait = new("--no-wait") { Description = "Return before the members are ready." };
    private readonly DurationOption _timeout = new(
        "--timeout",
        "How long to wait before giving up with exit code 7.",
        TimeSpan.FromHours(1)
    );
    private readonly SettingsOptions _settings = new();
    private readonly FromBackupOptions _backup = new();

    public static Verb Create() => new CreateDatabaseCommand().Build();

    private Verb Build()
    {
        _nodes.Required = true;
        _nodes.DefaultValueFactory = null;
        var verb = new Verb(
            "create",
            "Create a replicated PostgreSQL database with automatic failover.",
            "holdfast database create orders --nodes a,b,c --address 10.0.0.101/24",
            "holdfast database create orders --nodes a,b --on-standby-loss continue --adopt a:15/main",
            "holdfast database create orders --nodes a,b,c --parameter shared_buffers=1GB --dry-run"
        )
        {
            _name,
            _nodes,
            _address,
            _readAddress,
            _port,
            _data,
            _user,
            _adopt,
            _dryRun,
            _noWait,
            _timeout,
        };
        return _backup.AddTo(_settings.AddTo(verb)).Destructive().Does(RunAsync);
    }

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var request = await ReadAsync(run, cancellationToken);
        var change = await run.Agent.CallAsync(
            ReplicatedDatabaseApi.Create.With("dryRun", run.Get(_dryRun)),
            request,
            cancellationToken
        );
        foreach (var warning in change.Applied.Warnings ?? [])
            run.Report.Warn(warning);
        if (run.Get(_dryRun))
        {
            run.Report.Result(change, _ => run.Report.Out.Write(change.Declaration));
            return;
        }

        if (run.Get(_noWait))
        {
            var name = request.Name;
            run.Report.Result(change, _ =>
                run.Report.Line($"Creating database {name}: holdfast database status {name}")
            );
            return;
        }

        var database = await DatabaseWait.UntilHealthyAsync(
            run,
            request.Name,
            "created",
            run.Get(_timeout),
            cancellationToken
        );
        string[] roles = [.. change.Applied.Changes.Select(role => role.Role)];
        if (request.ReadAddress is not null)
        {
            await RoleWait.UntilAsync(
                run,
                roles[1..],
                "Starting the read address…",
                run.Get(_timeout),
                role => role?.State == "online",
                before: null,
                cancellationToken
            );
        }

        run.Report.Result(change, _ => WriteReady(request, database, run.Report));
    }

    private async Task<DatabaseCreateRequest> ReadAsync(Invocation run, CancellationToken cancellationToken)
    {
        var settings = _settings.Read(run);
        var adopt = run.Get(_adopt) is { } text ? AdoptOption.Parse(text) : null;
        return new(
            run.Get(_name),
            run.Get(_nodes),
            run.Get(_address),
            run.Get(_readAddress),
            run.Get(_port),
            run.Get(_data),
            run.Get(_user),
            adopt?.On(adopt.Node ?? (await run.Agent.CallAsync(AgentApi.Get, cancellationToken)).Node ?? ""),
            await _backup.ReadAsync(run, cancellationToken),
            settings with
            {
                Bin = settings.Bin ?? adopt?.Bin,
            }
        );
    }

    private static void WriteReady(DatabaseCreateRequest request, ReplicatedDatabase database, Report report)
    {
        var standbys = database.Members.Select(member => member.Node).Where(node => node != database.Primary);
        report.Line(
            $"Database {database.Name} is ready: primary {database.Primary}, standby {string.Join(", ", standbys)}."
        );

        // initdb leaves timeline 1. A copy that has ever served is on a later one.
        if (request is { Adopt: null, Restore: not { Count: > 0 } } && database.Promotions is [.., var first])
            report.Line(
                first.Timeline == 2 ? "It is new and empty." : "It has the data that its members already held."
            );

        report.Line();
        report.Line("To connect as its administrator:");
        report.Line($"  holdfast database credentials {database.Name} --ca > {database.Name}-ca.crt");
        report.Line($"  export PGPASSWORD=$(holdfast database credentials {database.Name} --password)");
        report.Line(
            $"  psql '{database.ConnectionString} sslrootcert={database.Name}-ca.crt user={DatabaseCredentials.AdminUser}'"
        );
    }
}
