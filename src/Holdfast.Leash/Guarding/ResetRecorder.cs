using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Guarding;

/// <summary>
/// Records the cause of a reset before the reset is due. It has its own thread and the guard never waits for it,
/// so a stuck state disk costs the report but does not delay the reset.
/// </summary>
internal sealed class ResetRecorder(LeashShell shell) : GuardThread("reset report", shell)
{
    private volatile UnitEntry? _hazard;
    private UnitEntry? _recorded;

    /// <summary>Names the unit that will cause a reset unless it stops in time; null withdraws the report.</summary>
    public void Expect(UnitEntry? hazard)
    {
        if (_hazard == hazard || Shell.Settings is { ResetWhenStuck: false, WatchdogDevice: null })
            return;
        _hazard = hazard;
        Wake();
    }

    /// <summary>Logs the reset that ended the previous boot, if there was one.</summary>
    public void ReportPreviousBoot() =>
        LogFailure(() =>
        {
            if (ResetReport.Confirm(Shell.Settings.StateDirectory) is { } report)
                Log.Write("was-reset", $"the leash reset this machine at {report.At:u}. {report.Cause}");
        });

    protected override long Pass(LeashInstant now)
    {
        if (_hazard != _recorded)
        {
            _recorded = _hazard;
            LogFailure(Record);
        }

        return Never;
    }

    private void Record()
    {
        if (_recorded is not { } unit)
        {
            ResetReport.Withdraw(Shell.Settings.StateDirectory);
            return;
        }

        string reason;
        lock (Shell.Gate)
            reason = WriteHazard.Reason(unit);
        var cause = $"Resource {unit.Unit} could still write after the lease expired: {reason}.";
        var report = new ResetReport(BootClock.BootId, TimeProvider.System.GetUtcNow(), cause);
        report.WritePending(Shell.Settings.StateDirectory);
    }

    private static void LogFailure(Action action)
    {
        try
        {
            action();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Log.Write("reset-report-failed", failure.Message);
        }
    }
}
