using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Looks;

/// <summary>
/// Lists subdirectories in a child process, so that the kernel checks the account's permissions and a hung mount
/// cannot block the agent.
/// </summary>
internal static class DirectoryLister
{
    private const int MaxNameBytes = 256;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(15);

    /// <exception cref="HoldfastException">Codes <c>directory.invalid</c>, <c>directory.unreadable</c>.</exception>
    public static async Task<DirectoryListing> ListAsync(
        string path,
        string? user,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (!path.StartsWith('/') || path.Contains('\0', StringComparison.Ordinal))
            throw Invalid("path: must be an absolute path.");
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

        // The trailing slash follows a link and refuses a file.
        string[] entries = [path + "/", "-mindepth", "1", "-maxdepth", "1"];
        string[] arguments = [.. entries, "-type", "d", "-printf", @"%f\0"];
        var spec = new ProcessSpec("find", arguments)
        {
            WorkingDirectory = "/",
            User = AccountOf(user) is { } account ? ProcessUser.Of(account) : null,
        };
        spec = spec with { Environment = new Dictionary<string, string?> { ["LC_ALL"] = "C" } };
        var buffer = new byte[(DirectoryListing.Limit + 1) * MaxNameBytes];
        var length = 0;
        var options = new RunOptions
        {
            TimeLimit = TimeLimit,
            Time = time,
            ReadOutput = async (output, token) =>
            {
                length = await output.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
                await output.CopyToAsync(Stream.Null, token);
            },
        };
        bool hasFiles;
        try
        {
            var result = await ProcessRunner.RunAsync(spec, options, cancellationToken);
            if (result.ExitCode != 0)
                throw Unreadable(result.Errors.Trim().Split(": ")[^1]);
            var firstFile = spec with { Arguments = [.. entries, "!", "-type", "d", "-printf", "f", "-quit"] };
            var found = await ProcessRunner.RunAsync(firstFile, options with { ReadOutput = null }, cancellationToken);
            hasFiles = found.Output.Length > 0;
        }
        catch (TimeoutException)
        {
            throw Unreadable($"it took longer than {Durations.Format(TimeLimit)}");
        }

        var names = Encoding.UTF8.GetString(buffer, 0, length).Split('\0')[..^1];
        return new(
            path,
            [.. names.Order(StringComparer.Ordinal).Take(DirectoryListing.Limit)],
            names.Length > DirectoryListing.Limit,
            hasFiles
        );

        HoldfastException Unreadable(string cause) =>
            new(
                ErrorKind.Conflict,
                "directory.unreadable",
                $"{path} cannot be listed as {user ?? Environment.UserName}: {cause}.",
                "Choose another directory or account, or type the path.",
                details: ErrnoOf(cause) is { } errno ? new(Errno: errno) : null
            );
    }

    // find reports an errno only as libc's text.
    private static int? ErrnoOf(string cause) =>
        cause == Marshal.GetPInvokeErrorMessage(Errno.NoSuchFile) ? Errno.NoSuchFile
        : cause == Marshal.GetPInvokeErrorMessage(Errno.NotAFolder) ? Errno.NotAFolder
        : null;

    /// <summary>Returns the account to act as; null for the agent's own.</summary>
    /// <exception cref="HoldfastException">Code <c>directory.invalid</c>.</exception>
    public static Account? AccountOf(string? name) =>
        name is null || name == Environment.UserName ? null
        : Account.Find(name) is not { } account ? throw Invalid($"user: there is no account '{name}' on this machine.")
        : Environment.IsPrivilegedProcess ? account
        : throw Invalid($"user: the agent is not root and cannot act as '{name}'.");

    private static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "directory.invalid", message, "Correct it and try again.");
}
