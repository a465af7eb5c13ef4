namespace Holdfast.Protection.Machines.Rear;

/// <summary>Reads from ReaR's output whether it rebuilt the initrd. ReaR only warns if it did not, and exits with 0.</summary>
public sealed class InitrdOutcome
{
    private string? _failure;

    /// <summary>Gets the warning if ReaR had no means to rebuild it, so that the backup's initrd stays in place.</summary>
    public string? Warning { get; private set; }

    // The Debian scripts say initramfs, and those for Fedora and SUSE say initrd.
    public void Read(string line)
    {
        if (line.Contains("Failed to create initr", StringComparison.Ordinal))
            _failure ??= line.Trim();
        else if (
            line.Contains("Cannot create initr", StringComparison.Ordinal)
            || line.Contains("Cannot recreate initr", StringComparison.Ordinal)
        )
            Warning ??= $"{line.Trim()} The backup's initrd is kept, and may lack drivers for this hardware.";
    }

    /// <exception cref="HoldfastException">Code <c>rear.failed</c>.</exception>
    public void RequireNoFailure()
    {
        if (_failure is not null)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "rear.failed",
                $"The files are restored, but the machine may not boot, because its initrd could not be built: {_failure}",
                "See the cause in /var/log/rear. To repair it by hand, mount the target and build the initrd in a chroot."
            );
        }
    }
}
