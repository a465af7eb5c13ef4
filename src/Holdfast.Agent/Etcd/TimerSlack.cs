namespace Holdfast.Agent.Etcd;

/// <summary>How late the kernel may wake a process from a sleep, in order to combine wake-ups.</summary>
internal static class TimerSlack
{
    /// <summary>Sets it for all threads; later ones inherit it. False if the process is gone or it is not permitted.</summary>
    public static bool TrySet(int processId, TimeSpan slack)
    {
        try
        {
            foreach (var thread in Directory.EnumerateDirectories($"/proc/{processId}/task"))
                File.WriteAllText($"/proc/{Path.GetFileName(thread)}/timerslack_ns", $"{(long)slack.TotalNanoseconds}");
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
