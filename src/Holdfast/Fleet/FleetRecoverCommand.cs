using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Fleet.Recovery;

namespace Holdfast.Cli.Fleet;

/// <summary><c>holdfast fleet recover</c>, which runs on the host that has the fleet server's directory.</summary>
internal sealed class FleetRecoverCommand
{
    private readonly VaultAccess _access = new();
    private readonly Argument<string> _directory = new("DIR") { Description = "The fleet server's empty directory." };
    private readonly Option<string?> _id = Arguments.Text("--id", "The fleet, if the vault has several.", "ID");
    private readonly Option<string?> _user = Arguments.Text("--user", "The account that runs the server.", "NAME");
    private readonly Option<bool> _rehearse = new("--rehearse") { Description = "Never write to the off-site vaults." };
    private readonly Option<bool> _pauseOnly = new("--pause-only")
    {
        Description = "Only pause retention, in a directory that was restored by other means.",
    };
    private readonly Option<DateTimeOffset?> _configured = new("--configuration-time")
    {
        Description = "The time of the restored cluster configuration, if the fleet's secret was rotated after it.",
        HelpName = "TIME",
    };

    // For the job of 'holdfast recover cluster', which must continue with whatever is left.
    private readonly Option<bool> _allowIncomplete = new("--allow-incomplete")
    {
        Description = "Exit with 0 even if some records or snapshots cannot be recovered.",
    };

    public Verb Create()
    {
        var verb = new Verb(
            "recover",
            "Rebuild a lost fleet server's directory from an off-site vault.",
            "holdfast fleet recover /srv/fleet --vault offsite"
        )
        {
            _directory,
            _id,
            _user,
            _configured,
            _rehearse,
            _pauseOnly,
            _allowIncomplete,
        };
        return _access.AddTo(verb).Does(RunAsync);
    }

    private async Task RunAsync(Invocation run, CancellationToken stop)
    {
        const string Paused = "Retention is paused until you run 'holdfast fleet complete-recovery'.";
        if (run.Get(_directory).Length == 0)
            throw new UsageException("invalid", "DIR cannot be empty.", "Nothing was changed.");
        if (run.Get(_pauseOnly))
        {
            FleetRecovery.Pause(Path.GetFullPath(run.Get(_directory)), run.Get(_rehearse));
            run.Report.Done(new(Paused));
            return;
        }

        var vault = await _access.SelectAsync(run, stop);
        using var password = await VaultAccess.PasswordAsync(run, vault, stop);
        var recovery = new FleetRecovery(vault.Location, _access.Connection.Read(run, vault), password);
        var backup = await recovery.FindAsync(run.Get(_id), stop);
        var request = new FleetRecoveryRequest(backup.FleetId, run.Get(_directory))
        {
            ConfigurationTime = run.Get(_configured),
            IsRehearsal = run.Get(_rehearse),
            Owner = run.Get(_user),
        };
        var result = await recovery.RestoreAsync(request, run.Report.Info, stop);
        foreach (var warning in result.Warnings)
            run.Report.Warn(FleetText.Escape(warning));
        run.Report.Done(
            new(
                $"Recovered {Plural.Of(result.Machines, "machine")} and {Plural.Of(result.Snapshots, "snapshot")} with "
                    + $"the records of {Phrases.Instant(backup.Time)}. Machines connect to {backup.Url}. {Paused}"
            )
        );
        if (result.IsIncomplete && !run.Get(_allowIncomplete))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.recovery-incomplete",
                "Some records or snapshots could not be recovered.",
                "The warnings name them. The server can start with the rest."
            );
        }
    }
}
