using Holdfast.Blocks.State;

namespace Holdfast.Blocks.Scsi.Reservations;

/// <summary>
/// Runs a unit's reservation commands one at a time. A change is saved, then takes effect, then drains the writes that
/// it aborts. No reservation command sees it before all three steps have ended.
/// </summary>
internal sealed class ReservationCommands(UnitAccess access, ReservationFile file, ProblemLog problems)
{
    private const int ParameterListBytes = 24;
    private const byte SpecifyInitiatorPorts = 0x08;

    private Task _last = Task.CompletedTask;

    public ValueTask<ScsiResult> Reserve6Async(ScsiRequest request) => InTurnAsync(() => new(access.Reserve6(request)));

    public ValueTask<ScsiResult> InAsync(ScsiRequest request) =>
        InTurnAsync(() =>
            new(
                access.Readmit(request)
                    ?? request.Reply(ReservationReports.Of(access.Reservations, request.Cdb[1]), request.Cdb.Get16(7))
            )
        );

    /// <remarks>APTPL is ignored, because every change is saved. So is ALL_TG_PT: there is one target port.</remarks>
    public ValueTask<ScsiResult> OutAsync(ScsiRequest request)
    {
        var list = request.DataOut.Span;
        if (request.Cdb.Get32(5) != ParameterListBytes || list.Length < ParameterListBytes)
            return new(Sense.ParameterListLengthError);
        if ((list[20] & SpecifyInitiatorPorts) != 0)
            return new(Sense.InvalidFieldInParameterList);

        // The only scope is 0, so any other makes the type invalid.
        var (action, scopeAndType) = ((ReservationAction)request.Cdb[1], (ReservationType)request.Cdb[2]);
        var parsed = new ReservationRequest(request.Nexus.Port, action, list.Get64(0), list.Get64(8), scopeAndType);
        return InTurnAsync(async () => access.Readmit(request) ?? await ApplyAsync(parsed));
    }

    private async Task<ScsiResult> ApplyAsync(ReservationRequest request)
    {
        var change = ReservationRules.Apply(access.Reservations, request);
        if (!ReferenceEquals(change.State, access.Reservations))
        {
            try
            {
                await Task.Run(() => file.Save(change.State));
                problems.Resolve(TargetStateFile.NotSavedCode);
            }
            catch (HoldfastException error)
            {
                problems.Report(error);
                return Sense.InternalTargetFailure;
            }

            await access.PublishAsync(change);
        }

        return change.Result with
        {
            Wanted = ParameterListBytes,
            Transferred = ParameterListBytes,
        };
    }

    private async ValueTask<ScsiResult> InTurnAsync(Func<ValueTask<ScsiResult>> command)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _last, done.Task);
        try
        {
            return await command();
        }
        finally
        {
            done.SetResult();
        }
    }
}
