using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;
using Holdfast.Blocks.Scsi.Reservations;
using Holdfast.Blocks.Tests.Support;
using static Holdfast.Blocks.Scsi.Reservations.ReservationAction;
using static Holdfast.Blocks.Tests.Iscsi.TestInitiator;

namespace Holdfast.Blocks.Tests.Iscsi;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class FencingTests
{
    [Fact]
    public async Task Preempt_and_abort_is_confirmed_only_after_the_preempted_writes_have_ended()
    {
        await using var target = new TestTarget();
        using var lost = Owner(target, "a", key: 1);
        using var next = Registrant(target, "b", key: 2);
        var gate = await HoldWriteAsync(target, lost);

        next.Send(next.ReserveOut(PreemptAndAbort, 2, 1));
        await Wait.ForDataAsync(() => lost.Run([0]).Sense == Sense.RegistrationsPreempted, "the preemption");

        Assert.Equal(ScsiStatus.ReservationConflict, lost.Exchange(lost.Write(1, 9)).Status);
        next.Ping();
        gate.SetResult();
        next.Receive().Succeeded();
        Assert.Equal((7, 0), (target.Disk.Cached[0], target.Disk.Cached[512]));
    }

    [Fact]
    public async Task A_write_that_waited_for_its_data_stays_aborted_when_its_sender_registers_again()
    {
        await using var target = new TestTarget();
        using var lost = Owner(target, "a", key: 1);
        using var next = Registrant(target, "b", key: 2);
        var r2t = lost.Exchange(lost.Command(Cdb10(0x2A, 0, 1), [], expected: 512));
        next.Exchange(next.ReserveOut(PreemptAndAbort, 2, 1)).Succeeded();
        Assert.Equal(Sense.RegistrationsPreempted, lost.Run([0]).Sense);
        lost.Exchange(lost.ReserveOut(Register, 0, 3)).Succeeded();

        var data = lost.Immediate(Opcode.DataOut, 0x80, Block(7));
        r2t.Header.AsSpan(16, 8).CopyTo(data.AsSpan(16));

        Assert.Equal(ScsiStatus.TaskAborted, lost.Exchange(data).Status);
        Assert.Equal(0, target.Disk.WritesStarted);
    }

    [Fact]
    public async Task Reservations_and_identifiers_survive_a_restart_and_belong_to_name_and_isid()
    {
        byte[] identification = [0x12, 1, 0x83, 0, 255, 0];
        await using var target = new TestTarget();
        using var before = Owner(target, "a", key: 1);
        var identifier = before.Run(identification).Succeeded();

        await target.RestartAsync();

        using var owner = target.LogIn("A");
        using var otherIsid = target.LogIn("a", isid: 2);
        using var otherName = target.LogIn("b");
        owner.Exchange(owner.Write(0, 1)).Succeeded();
        Assert.Equal(ScsiStatus.ReservationConflict, otherIsid.Exchange(otherIsid.Write(0, 2)).Status);
        Assert.Equal(ScsiStatus.ReservationConflict, otherName.Exchange(otherName.Write(0, 2)).Status);
        Assert.Equal(Block(1), otherName.Run(Cdb10(0x28, 0, 1)).Succeeded());
        Assert.Equal(identifier, owner.Run(identification).Succeeded());
        var fullStatus = owner.Run(Cdb10(0x5E, 0, 512, flags: 3)).Succeeded();
        Assert.Equal("iqn.a,i,0x000000000001\0\0"u8.ToArray(), fullStatus[36..]);
    }

    [Fact]
    public async Task A_reservation_that_cannot_be_saved_fails_and_raises_a_problem()
    {
        await using var target = new TestTarget();
        using var first = Registrant(target, "a", key: 1);
        using var other = target.LogIn("b");
        var obstacle = Directory.CreateDirectory(Path.Join(target.StatePath, "lun-0.reservations.json.new"));

        Assert.Equal(Sense.InternalTargetFailure, first.Exchange(first.ReserveOut(Reserve, 1)).Sense);

        Assert.Equal("iscsi.state-not-saved", Assert.Single(target.Problems.Current).Code);
        other.Exchange(other.Write(0, 1)).Succeeded();
        obstacle.Delete();
        first.Exchange(first.ReserveOut(Reserve, 1)).Succeeded();
        Assert.Empty(target.Problems.Current);
    }

    [Theory]
    [InlineData("", "iscsi.state-damaged")]
    [InlineData("""{"version":1,"generation":1,"registrations":[],"type":5,"holder":"a"}""", "iscsi.state-damaged")]
    [InlineData("""{"version":2}""", "iscsi.state-too-new")]
    public async Task An_unreadable_reservation_file_prevents_the_start(string content, string code)
    {
        await using var target = new TestTarget();
        File.WriteAllText(Path.Join(target.StatePath, "lun-0.reservations.json"), content);

        Assert.Equal(code, (await Assert.ThrowsAsync<HoldfastException>(target.RestartAsync)).Code);
    }

    [Fact]
    public async Task A_new_session_closes_the_old_one_and_waits_for_its_writes()
    {
        await using var target = new TestTarget();
        using var old = target.LogIn("a");
        var gate = await HoldWriteAsync(target, old);
        using var renewed = new TestInitiator(target.Portal);

        renewed.Send(LoginPdu(ToFullFeature, Identity("a")));
        old.AssertClosed();

        using (target.LogIn("b"))
            Assert.Equal(0, renewed.Socket.Available);
        gate.SetResult();
        Assert.Equal(0, renewed.Receive().LoginStatus);
        Assert.Equal(7, target.Disk.Cached[0]);
    }

    [Theory]
    [InlineData(1)] // ABORT TASK
    [InlineData(2)] // ABORT TASK SET
    [InlineData(4)] // CLEAR TASK SET
    [InlineData(5)] // LOGICAL UNIT RESET
    [InlineData(6)] // TARGET WARM RESET
    public async Task Task_management_waits_for_the_aborted_write_which_gets_no_response(int function)
    {
        await using var target = new TestTarget();
        using var initiator = target.LogIn("a");
        var gate = await HoldWriteAsync(target, initiator);
        var request = initiator.Immediate(Opcode.TaskManagementRequest, 0x80 | function, []);
        request.Set32(20, request.Get32(16) - 1);

        initiator.Send(request);
        initiator.Ping();
        gate.SetResult();

        var response = initiator.Receive();
        Assert.Equal((Opcode.TaskManagementResponse, 0), (response.Opcode, response.Header[2]));
        initiator.Ping();
    }

    [Fact]
    public async Task Compare_and_write_waits_for_earlier_writes()
    {
        await using var target = new TestTarget();
        using var first = target.LogIn("a");
        using var second = target.LogIn("b");
        var gate = await HoldWriteAsync(target, first);

        second.Send(second.Command([0x89, .. new byte[12], 1], [.. Block(0), .. Block(9)]));
        second.Ping();
        gate.SetResult();

        Assert.Equal(0x1D00, second.Receive().Sense!.Code);
        Assert.Equal(7, target.Disk.Cached[0]);
    }

    [Fact]
    public void Random_commands_keep_reservations_consistent_and_only_registrants_change_them()
    {
        var (random, state) = (new Random(1), ReservationState.Empty);
        for (var step = 0; step < 20_000; step++)
        {
            var port = $"port{random.Next(4)}";
            var key = random.Next(5) == 0 ? (ulong)random.Next(4) : state.KeyOf(port);
            var (action, type) = ((ReservationAction)random.Next(7), (ReservationType)random.Next(10));

            var change = ReservationRules.Apply(state, new(port, action, key, (ulong)random.Next(4), type));

            Assert.True(change.State.IsConsistent, $"step {step}");
            var isEntitled = action == RegisterAndIgnoreExistingKey || key == state.KeyOf(port);
            if (!isEntitled || change.Result.Status != ScsiStatus.Good)
                Assert.Same(state, change.State);
            foreach (var removed in state.Registrations.Where(one => change.State.KeyOf(one.Port) == 0))
            {
                Assert.True(change.State.Type == ReservationType.None || !change.State.Allows(removed.Port, true));
                Assert.True(removed.Port == port || change.Attentions.Any(one => one.Port == removed.Port));
                Assert.Equal(action == PreemptAndAbort, change.AbortedPorts.Contains(removed.Port));
            }

            state = change.State;
        }
    }

    private static TestInitiator Registrant(TestTarget target, string name, ulong key)
    {
        var initiator = target.LogIn(name);
        initiator.Exchange(initiator.ReserveOut(RegisterAndIgnoreExistingKey, 0, key)).Succeeded();
        return initiator;
    }

    private static TestInitiator Owner(TestTarget target, string name, ulong key)
    {
        var initiator = Registrant(target, name, key);
        initiator.Exchange(initiator.ReserveOut(Reserve, key)).Succeeded();
        return initiator;
    }

    /// <summary>Starts a write of 7s to block 0, which stays in the disk until the result is completed.</summary>
    private static async Task<TaskCompletionSource> HoldWriteAsync(TestTarget target, TestInitiator initiator)
    {
        var gate = new TaskCompletionSource();
        target.Disk.WriteGate = gate.Task;
        initiator.Send(initiator.Write(0, 7));
        await Wait.UntilAsync(() => target.Disk.WritesStarted == 1, "the write");
        target.Disk.WriteGate = Task.CompletedTask;
        return gate;
    }
}
