using System.Threading.Channels;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

/// <summary>A leash that runs one unit as a plain child process.</summary>
internal sealed class QemuLeash : ILeash
{
    private volatile Running? _running;

    public string[] ExtraArguments { get; set; } = [];

    public HeldUnit? Held => _running is { Exited.IsCompleted: false } running ? running.Unit : null;

    public ChannelReader<LeashEvent> Events => throw new NotSupportedException();

    public Task<LeashState> GetStateAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            new LeashState
            {
                BootId = "boot",
                Incarnation = 1,
                Expired = false,
                Clean = true,
                Deadline = default,
                WorstSweep = TimeSpan.Zero,
                Units = Held is { } unit ? [unit] : [],
            }
        );

    public Task<int> StartAsync(StartRequest request, CancellationToken cancellationToken)
    {
        Assert.Null(Held);
        var child = ChildProcess.StartTethered(
            new("sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1", request.LogFile!, .. request.Command, .. ExtraArguments])
        );
        var unit = new HeldUnit(
            request.Unit,
            UnitKind.Process,
            request.Warrant.Role,
            request.Warrant.Epoch,
            request.Tag,
            child.Id
        );
        _running = new(unit, child, child.WaitForExitAsync(CancellationToken.None));
        return Task.FromResult(child.Id);
    }

    public Task StopAsync(string unit, int signal, TimeSpan grace, CancellationToken cancellationToken) => KillAsync();

    public async Task KillAsync()
    {
        if (_running is not { Exited.IsCompleted: false } running)
            return;
        running.Child.Kill();
        await running.Exited;
    }

    public async ValueTask DisposeAsync() => await KillAsync();

    public Task<long> MintAsync(long floor, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<LeashInstant> ArmAsync(long incarnation, LeashInstant deadline, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task CapAsync(long incarnation, LeashInstant deadline, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task ExpireAsync(long incarnation, string reason, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<RunResult> RunAsync(RunRequest request, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task AddAddressAsync(AddressRequest request, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task RemoveAddressAsync(string unit, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task AnnounceAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task MountAsync(MountRequest request, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task UnmountAsync(string unit, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task CloseEpochAsync(string role, RoleEpoch epoch, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task EndAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    private sealed record Running(HeldUnit Unit, ChildProcess Child, Task Exited);
}
