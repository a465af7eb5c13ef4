using System.Text;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Status;
using Holdfast.Management.Alerts;
using Holdfast.Management.Coverage;
using Holdfast.Management.Fleet;
using Holdfast.Management.Tests.Coverage;
using static Holdfast.Management.Tests.Fleet.FleetSamples;

namespace Holdfast.Management.Tests.Fleet;

/// <summary>What alerts, coverage, metrics and the overview make of the fleet server's status.</summary>
[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class FleetWatchTests
{
    private static readonly FleetMachine Failed = Machine(
        "a",
        Job with
        {
            LastRun = Run(FleetRunState.Failed, "x\r\ny"),
        }
    );

    [Theory]
    [InlineData(1, null, "")]
    [InlineData(8, "No answer.", "fleet-records fleet-retention")]
    public void Uncopied_records_and_a_long_pause_of_retention_raise_alerts(int days, string? error, string subjects)
    {
        var server = View().Server! with { RetentionPausedSince = Now.AddDays(-days), RecordsCopyError = error };

        var signals = Signals(new(server, [])).Where(signal => signal.Trigger == AlertTrigger.FleetVaultProblem);

        Assert.Equal(subjects, string.Join(' ', signals.Select(signal => signal.Subject)));
    }

    [Fact]
    public void Each_problem_of_a_machine_has_its_trigger()
    {
        var signals = Signals(
            View(
                Machine("well", Job),
                Silent("quiet"),
                Machine("late", Job with { RpoMet = false }),
                Failed with
                {
                    FailedRestore = Run(FleetRunState.Failed),
                },
                Machine("partial", Job with { LastRun = Run(FleetRunState.Incomplete) }),
                Machine("full", Job) with
                {
                    VaultErrors = ["The vault has reached its quota."],
                },
                Machine("retired", Job with { RpoMet = false }) with
                {
                    State = FleetMachineState.Revoked,
                }
            )
        );

        Assert.Equal(
            [
                (AlertTrigger.FleetMachineSilent, "fleet:quiet"),
                (AlertTrigger.RpoBroken, "fleet:late"),
                (AlertTrigger.JobFailed, "fleet:a"),
                (AlertTrigger.JobFailed, "fleet:partial"),
                (AlertTrigger.FleetRestoreFailed, "fleet:a"),
                (AlertTrigger.FleetVaultProblem, "fleet:full"),
            ],
            signals.Select(signal => (signal.Trigger, signal.Subject))
        );
        Assert.Equal("Job office-files: x  y", signals[2].Because);
    }

    [Fact]
    public void A_clone_raises_an_alert_that_keeps_the_errors_of_the_vault()
    {
        var machine = Machine("pc", Job) with { Clones = [new("c1", "test", "::1", default)], VaultErrors = ["Full."] };

        var signal = Assert.Single(Signals(View(machine)));

        Assert.Matches("Clone c1.* Full", signal.Because);
        Assert.Contains("holdfast fleet accept pc c1", signal.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void An_incomplete_backup_does_not_hide_the_failure_of_another_job()
    {
        var incomplete = Job with { LastRun = Run(FleetRunState.Incomplete) };
        var failed = Job with { Job = "shop", LastRun = Run(FleetRunState.Failed) };

        var signal = Assert.Single(Signals(View(Machine("a", incomplete) with { Jobs = [incomplete, failed] })));

        Assert.Equal("Fleet machine a failed to back up.", signal.Sentence);
        Assert.Matches("^Job shop: .*Job office-files: ", signal.Because);
    }

    [Fact]
    public void Only_a_success_closes_the_alert_of_a_failed_run()
    {
        var open = Signals(View(Failed));

        Assert.Equal(open, Signals(View(Machine("a", Job with { LastRun = Run(FleetRunState.Running) })), open));
        Assert.Empty(Signals(View(Machine("a", Job)), open));
    }

    [Fact]
    public void A_new_machine_has_one_rpo_for_its_first_backup()
    {
        var policy = Read(Header + "fleet: [{ label: a, paths: [/a] }]\nrpo: 1d\nalert-channels: [desk]");
        var fresh = Machine("fresh", Job with { LastBackup = null, RpoMet = false });
        var pending = fresh with { Name = "pending", Enrolled = null, Errors = ["The enrollment token has expired."] };

        var signals = new FleetSignals([policy], [], Now).Of(
            View(fresh, pending, fresh with { Name = "old", Enrolled = Now.AddDays(-2) })
        );

        var signal = Assert.Single(signals, one => one.Trigger != AlertTrigger.CertificateExpiring);
        Assert.Equal(("fleet:old", "desk"), (signal.Subject, signal.Channels.Single()));
    }

    [Fact]
    public void Only_a_contact_closes_the_alert_of_a_silent_machine()
    {
        var open = Signals(View(Silent("a")));

        Assert.Equal(open, Signals(View(Machine("a", Job) with { LastContact = Now.AddDays(-2) }), open));
        Assert.Empty(Signals(View(Machine("a", Job)), open));
    }

    [Fact]
    public void An_unreachable_server_is_an_alert_and_closes_none()
    {
        var signals = Signals(FleetView.Unknown("down"), Signals(View(Failed)));

        Assert.Equal([AlertTrigger.FleetServerProblem, AlertTrigger.JobFailed], signals.Select(one => one.Trigger));
        Assert.Empty(Signals(FleetView.None, signals));
    }

    [Fact]
    public void A_thousand_machines_that_fall_silent_and_return_open_few_alerts()
    {
        var machines = Enumerable.Range(0, 1000).Select(number => Silent($"m{number}")).ToArray();
        List<AlertSignal> open = [];
        HashSet<string> opened = [];

        foreach (var silent in (Range[])[0..1, 0..10, 0..11, 0.., 5.., 500.., 989.., 990.., 1000..])
        {
            open = Signals(View(machines[silent]), open);
            opened.UnionWith(open.Select(signal => signal.Subject));
            Assert.InRange(open.Count, 0, FleetSignals.MaxPerTrigger + 1);
        }

        Assert.Equal(2 * FleetSignals.MaxPerTrigger + 1, opened.Count);
        Assert.Equal("1000 fleet machines are silent.", Assert.Single(Signals(View(machines))).Sentence);
    }

    [Fact]
    public void A_machine_without_a_policy_or_a_recent_backup_of_each_job_is_a_gap()
    {
        var fleet = View(
            Machine("well", Job),
            Machine("unmatched"),
            Machine("half", Job, Job with { LastBackup = null }),
            Machine("late", Job with { RpoMet = false, LastBackup = Now.AddHours(-3) })
        );

        var report = Coverage(fleet);

        Assert.Equal(
            [null, CoverageGap.NoRestorePoint, CoverageGap.NoRestorePoint, CoverageGap.RpoMissed],
            report.Items.Select(item => item.Gaps.SingleOrDefault()?.Kind)
        );
        Assert.Equal(new FleetSummary(true, 4, 1), fleet.Summarize());
        Assert.Empty(CoverageSignals.Of(report, new HashSet<string>(), hasOwnTrigger: true));
        Assert.Equal(
            "This affects unmatched, half.",
            Assert.Single(FleetCoverage.Signals(report, new HashSet<string>())).Because
        );
    }

    [Fact]
    public void The_command_for_an_unmatched_machine_holds_a_valid_policy()
    {
        var command = Coverage(View(Machine("pc") with { Os = "windows" })).Items[0].Gaps[0].Command;

        Assert.Equal(@"C:\Users", Read(command.Split('\'')[1]).Fleet![0].Paths[0]);
    }

    [Fact]
    public void An_unknown_fleet_is_never_healthy_and_keeps_its_acceptances()
    {
        var (fleet, text) = (FleetView.Unknown("down"), new StringBuilder());

        FleetMetrics.Write(text, fleet);

        Assert.Equal(1, Coverage(fleet).Summary.OpenGaps);
        Assert.True(FleetCoverage.MayHide(Coverage(fleet), "fleet-machine:a"));
        Assert.False(FleetCoverage.MayHide(Coverage(View()), "fleet-machine:a"));
        Assert.False(fleet.Summarize()!.Reachable);
        Assert.EndsWith("holdfast_fleet_server_up 0\n", text.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(13, true)]
    [InlineData(14, false)]
    public void A_suspended_policy_protects_a_machine_for_the_rpo_that_its_schedule_implies(int hours, bool counts)
    {
        var job = Job with { RpoMet = null, LastBackup = Now.AddHours(-hours) };

        var report = Coverage(View(Machine("pc", job)), "suspended: true");

        Assert.Equal(counts, report.Items[0].Protected);
        Assert.Equal(counts, !FleetCoverage.Signals(report, new HashSet<string>()).Any());
    }

    [Fact]
    public void A_failed_check_is_a_gap_even_beside_a_sound_copy()
    {
        var copy = new FleetCopyStatus("/far", Job.LastBackup, Now, Now, false, null);
        var fleet = View(
            Machine("alone", Job) with
            {
                CheckFailed = true,
            },
            Machine("copied", Job with { Copies = [copy] }) with
            {
                CheckFailed = true,
            },
            Machine("bad-copy", Job with { Copies = [copy with { CheckFailed = true }] })
        );

        Assert.Equal(
            [(CoverageGap.NoRestorePoint, 0), (CoverageGap.CheckFailed, 1), (CoverageGap.CheckFailed, 1)],
            Coverage(fleet).Items.Select(item => (item.Gaps.Single().Kind, item.Copies.Count))
        );
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(31, false)]
    public void A_slow_fleet_server_keeps_its_last_state_for_a_while(int minutes, bool counts)
    {
        var last = new FleetAnswer(View(Machine("pc", Job)), Now.AddMinutes(-minutes));

        var item = Assert.Single(Coverage(FleetView.Unknown("slow") with { LastKnown = last }).Items);

        Assert.Equal((counts, counts), (item.Protected, item.Unconfirmed));
    }

    private static FleetMachine Silent(string name) => Machine(name, Job) with { State = FleetMachineState.Silent };

    private static List<AlertSignal> Signals(FleetView fleet, List<AlertSignal>? open = null) =>
        [
            .. new FleetSignals([], open ?? [], Now)
                .Of(fleet)
                .Where(one => one.Trigger != AlertTrigger.CertificateExpiring),
        ];

    private static CoverageReport Coverage(FleetView fleet, string keys = "rpo: 2h") =>
        FleetCoverage.Extend(
            new([], []),
            fleet,
            new(new CoverageWorld().Topology, [], [], [], Now)
            {
                Policies = [Read($"{Header}fleet: [{{ machines: '*', paths: [/home] }}]\n{keys}")],
            }
        );
}
