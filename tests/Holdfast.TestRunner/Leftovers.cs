using System.Diagnostics;
using System.Globalization;

namespace Holdfast.TestRunner;

/// <summary>Processes that a run's tests started and did not end. They are found by an inherited variable.</summary>
internal static class Leftovers
{
    public const string Variable = "HOLDFAST_TEST_RUN";

    /// <summary>Kills them, because they would take processor time from later tests.</summary>
    /// <returns>Their command lines.</returns>
    public static IReadOnlyList<string> Kill(string mark)
    {
        List<string> killed = [];
        foreach (var entry in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(entry), CultureInfo.InvariantCulture, out var id))
                continue;

            try
            {
                if (!File.ReadAllText($"{entry}/environ").Split('\0').Contains($"{Variable}={mark}"))
                    continue;

                var command = File.ReadAllText($"{entry}/cmdline").Replace('\0', ' ');
                using var process = Process.GetProcessById(id);
                process.Kill();
                killed.Add(command[..Math.Min(command.Length, 200)]);
            }
            catch (Exception gone) when (gone is IOException or UnauthorizedAccessException or ArgumentException)
            {
                // It has exited, or belongs to another user.
            }
        }

        return killed;
    }
}
