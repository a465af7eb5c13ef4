using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Nodes;

/// <summary>Recognizes programs that hand their work to another daemon, where no lease can stop it. Pure.</summary>
public static class Launchers
{
    private static readonly string[] Clients =
    [
        "docker",
        "docker-compose",
        "podman",
        "podman-compose",
        "nerdctl",
        "ctr",
        "lxc",
        "incus",
        "machinectl",
        "virsh",
        "systemctl",
    ];

    private static readonly string[] StartVerbs = ["up", "run", "start", "restart", "launch", "play", "exec"];

    // These need no verb to move work into a control group of its own.
    private static readonly string[] Starters = ["lxc-start", "systemd-run", "dockerd", "containerd", "libvirtd"];

    public static bool Contains(string program) => Clients.Contains(program) || Starters.Contains(program);

    /// <summary>Whether a command tells Podman to keep its containers in the caller's control group.</summary>
    public static bool StaysInside(IEnumerable<string> words) =>
        words.Any(word => word.Contains("--cgroups=split", StringComparison.Ordinal));

    /// <summary>Returns the first launcher that a shell script or command line starts work with, or null.</summary>
    public static string? FindIn(string script)
    {
        var commands = (
            from line in script.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n')
            where !line.TrimStart().StartsWith('#')
            from command in line.Split(';', '|', '&')
            select command.Split([' ', '\t', '"', '\'', '(', ')', '`'], StringSplitOptions.RemoveEmptyEntries)
        ).ToList();
        var variables = script.Split('\n').Select(line => line.Trim().Split('=', 2)).Where(pair => pair.Length == 2);
        var values = variables.ToLookup(pair => pair[0].Split(' ')[^1], pair => pair[1].Trim('"', '\'').Split(' ')[0]);
        return (
            from words in commands
            where words is not ["echo" or "printf" or "logger", ..] && !StaysInside(words)
            from word in words.Index()
            let value = word.Item.StartsWith('$') ? values[word.Item.Trim('$', '{', '}')].LastOrDefault() : null
            let program = Path.GetFileName(value ?? word.Item)
            where
                (Starters.Contains(program) && word.Index == words.TakeWhile(IsPrefix).Count())
                || (Clients.Contains(program) && words.Skip(word.Index + 1).Any(StartVerbs.Contains))
            select program
        ).FirstOrDefault();
    }

    /// <summary>Returns the command that starts a <c>process</c> or <c>script</c>; none for other types.</summary>
    public static IReadOnlyList<string> CommandOf(ResourceSpec resource) =>
        resource.Type is "process" or "script"
        && resource.Properties.GetValueOrDefault(resource.Type == "process" ? "command" : "online") is { } value
            ? value.Items ?? [.. (value.Text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)]
            : [];

    public static IEnumerable<ServiceProblem> ProblemsOf(RoleSpec role) =>
        from resource in role.Resources
        where resource.Type is "process" or "script"
        let launcher = FindIn(string.Join(' ', CommandOf(resource)))
        where launcher is not null
        select Problem(role, resource, launcher);

    /// <param name="script">The file that calls the launcher, if the command does not.</param>
    public static ServiceProblem Problem(
        RoleSpec role,
        ResourceSpec resource,
        string launcher,
        string? script = null
    ) =>
        new(
            role.Name.Value,
            $"{role.Name}/{resource.Name} uses {launcher}{(script is null ? "" : $" in {script}")} to start work "
                + "outside its control group. Holdfast cannot fence that work, so a network failure can leave it "
                + "running on two nodes.",
            "Run the server itself, or run a container as a Podman Quadlet service: see the guide "
                + "'Run containers in a role'."
        );

    private static bool IsPrefix(string word) =>
        Path.GetFileName(word) is "exec" or "env" or "sudo" or "sh" or "bash" or "-c" or "-ec" || word.Contains('=');
}
