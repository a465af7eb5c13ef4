using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Services;

/// <summary>Observes dpkg and its front ends, without taking their lock.</summary>
internal static class PackageManager
{
    // apt and unattended-upgrades hold this lock across their calls of dpkg. Run by hand, dpkg takes it itself.
    private const string FrontendLock = "/var/lib/dpkg/lock-frontend";

    public static DateTime LastChange => File.GetLastWriteTimeUtc("/var/lib/dpkg/status");

    public static bool IsBusy()
    {
        if (!File.Exists(FrontendLock))
            return false;
        using var file = File.OpenHandle(FrontendLock, share: FileShare.ReadWrite);
        return RecordLock.IsHeld((int)file.DangerousGetHandle());
    }
}
