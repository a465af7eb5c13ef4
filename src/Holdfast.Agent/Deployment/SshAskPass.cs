namespace Holdfast.Agent.Deployment;

/// <summary>Gives ssh a password. ssh runs this program as its <c>SSH_ASKPASS</c>, with the prompt as argument.</summary>
public static class SshAskPass
{
    public const string SecretVariable = "HOLDFAST_SSH_SECRET";

    /// <returns>The exit code.</returns>
    public static int Answer(string secret)
    {
        // The ssh of a jump host inherits the variable, but must not get the password. Ours leads the session.
        if (
            File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ') is not [_, var parent, _, var session, ..]
            || parent != session
        )
            return 1;
        using var output = Console.OpenStandardOutput();
        output.Write(System.Text.Encoding.UTF8.GetBytes(secret + "\n"));
        return 0;
    }

    internal static Dictionary<string, string?> EnvironmentFor(string? secret) =>
        new()
        {
            [SecretVariable] = secret,
            ["SSH_ASKPASS"] = secret is null ? null : Path.Combine(AppContext.BaseDirectory, "holdfast"),
            ["SSH_ASKPASS_REQUIRE"] = secret is null ? "never" : "force",
        };
}
