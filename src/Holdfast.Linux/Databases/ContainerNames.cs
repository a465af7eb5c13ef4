using System.Text.Json;

namespace Holdfast.Linux.Databases;

/// <summary>Finds the name of a process's container, without the runtime's programs or its socket.</summary>
internal static class ContainerNames
{
    /// <param name="hostPathOf">Translates a path of the container.</param>
    public static string Of(ProcessEntry process, Func<string, string?> hostPathOf)
    {
        var name = OfMonitor(process)
            ?? OfDocker(hostPathOf("/etc/hostname"))
            ?? After("lxc.payload.", process.Read("cgroup").Split('/', '\n'))
            ?? After("HOSTNAME=", process.Read("environ").Split('\0'))
            ?? Path.GetFileName(hostPathOf("/"));

        // A container chooses some of these itself, and the name appears in commands.
        return name is { Length: > 0 and < 256 } && name.All(c => char.IsAsciiLetterOrDigit(c) || "_.-".Contains(c))
            ? name
            : "unnamed";
    }

    // Podman's and systemd's monitors are ancestors of the container's processes.
    private static string? OfMonitor(ProcessEntry process)
    {
        for (var above = process.Parent; above is not null; above = above.Parent)
        {
            switch (above.Name)
            {
                case "conmon":
                    return Option(above.Arguments, "-n", "--name");
                case "systemd-nspawn":
                    return Option(above.Arguments, "-M", "--machine");
            }
        }

        return null;
    }

    // Docker mounts /etc/hostname from the container's state directory.
    private static string? OfDocker(string? hostnameFile)
    {
        var state = Path.GetDirectoryName(hostnameFile);
        if (Path.GetFileName(Path.GetDirectoryName(state)) != "containers")
            return null;
        try
        {
            using var config = JsonDocument.Parse(File.ReadAllBytes(Path.Join(state, "config.v2.json")));
            return config.RootElement.TryGetProperty("Name", out var name) ? name.GetString()?.TrimStart('/') : null;
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string? Option(string[] arguments, string shortName, string longName) =>
        After($"{longName}=", arguments)
        ?? arguments.SkipWhile(word => word != shortName && word != longName).ElementAtOrDefault(1);

    private static string? After(string prefix, string[] words) =>
        words.FirstOrDefault(word => word.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
}
