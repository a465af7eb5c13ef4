using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Tests.Linux;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class AdvisoryLockTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    public void Only_shared_locks_coexist(bool firstIsShared, bool secondIsShared, bool isAcquired)
    {
        using var first = AdvisoryLock.TryAcquireDirectory(_directory.Path, firstIsShared);
        using var second = AdvisoryLock.TryAcquireDirectory(_directory.Path, secondIsShared);

        Assert.NotNull(first);
        Assert.Equal(isAcquired, second is not null);
    }

    [Fact]
    public async Task A_waiter_is_told_once_and_gets_the_released_lock()
    {
        using var holder = AdvisoryLock.TryAcquireDirectory(_directory.Path)!;
        var notices = 0;

        var waiter = AdvisoryLock.AcquireDirectoryAsync(_directory.Path, () => notices++, TimeProvider.System, default);
        Assert.False(waiter.IsCompleted);
        AdvisoryLock.Release(holder);

        using var acquired = await waiter.WaitAsync(Wait.Limit, TimeProvider.System);
        Assert.Equal(1, notices);
        Assert.Null(AdvisoryLock.TryAcquireDirectory(_directory.Path));
    }

    [Fact]
    public void An_error_is_not_taken_for_another_holder()
    {
        const int PathOnly = 0x200000; // O_PATH: such a descriptor cannot be locked.
        using var file = new SafeFileHandle(LibC.open(_directory.Path, PathOnly | LibC.CloseOnExec), ownsHandle: true);

        var error = Assert.Throws<IOException>(() => AdvisoryLock.TryAcquire(file, "state"));

        Assert.Equal(Errno.BadDescriptor, error.HResult);
    }
}
