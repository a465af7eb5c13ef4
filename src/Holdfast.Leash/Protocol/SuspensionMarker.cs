using System.Globalization;

namespace Holdfast.Leash.Protocol;

/// <summary>
/// A file in the run directory that names the last deadline at which the roles were suspended. A real-time thread
/// writes it, so the agent can rely on it when a busy machine delays the leash's answer on the socket.
/// </summary>
public static class SuspensionMarker
{
    /// <summary>Whether the leash has reported that it suspended the roles at this deadline.</summary>
    public static bool Confirms(string runDirectory, LeashInstant deadline)
    {
        try
        {
            return File.ReadAllText(PathIn(runDirectory)) == Format(deadline);
        }
        catch (IOException)
        {
            return false;
        }
    }

    internal static void Write(string runDirectory, LeashInstant deadline)
    {
        try
        {
            File.WriteAllText(PathIn(runDirectory), Format(deadline));
        }
        catch (IOException)
        {
            // The agent still asks on the socket.
        }
    }

    private static string PathIn(string runDirectory) => Path.Combine(runDirectory, "suspended-at");

    private static string Format(LeashInstant deadline) =>
        string.Create(CultureInfo.InvariantCulture, $"{deadline.BootNanoseconds} {deadline.RawNanoseconds}\n");
}
