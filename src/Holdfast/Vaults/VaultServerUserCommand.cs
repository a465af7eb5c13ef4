using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Serving;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault-server user NAME</c></summary>
internal static class VaultServerUserCommand
{
    private const string PasswordVariable = "HOLDFAST_USER_PASSWORD";

    public static Verb Create()
    {
        var name = new Argument<string>("NAME") { Description = "The user." };
        var path = new Option<string?>("--path") { Description = "Path of the user's vaults; users with the same path share them. Default: the user name.", HelpName = "PATH" };
        var passwordFile = new Option<string?>("--user-password-file") { Description = $"File with the user's password. Default: ${PasswordVariable}, then a prompt.", HelpName = "FILE" };
        return new Verb("user", "Print an entry to append to the --users file.",
            "holdfast vault-server user anna", "holdfast vault-server user node-a --path /office") { name, path, passwordFile }
            .Does(async (run, cancellationToken) => run.Report.Out.WriteLine(VaultUsers.Line(run.Get(name), await PasswordAsync(run, run.Get(passwordFile), cancellationToken), run.Get(path))));
    }

    private static async Task<string> PasswordAsync(Invocation run, string? file, CancellationToken cancellationToken)
    {
        if (file is not null) return Read(file);
        if (run.Surroundings.Environment(PasswordVariable) is { Length: > 0 } given) return given;
        if (!run.Surroundings.CanAskSecret) throw new UsageException("password-missing", "No password was given, and there is no terminal to prompt on.", $"Use --user-password-file, or set {PasswordVariable}.");
        return await SecretPrompt.AskTextAsync(run, "Password of the user: ", cancellationToken) is { Length: > 0 } typed ? typed
            : throw new UsageException("password-missing", "The password must not be empty.", "Try again.");
    }

    private static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file).TrimEnd('\r', '\n') is { Length: > 0 } password ? password
                : throw new UsageException("password-missing", $"The file '{file}' is empty.", "Write the password into it.");
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(ErrorKind.Invalid, "file.not-read", $"'{file}' cannot be read: {refused.Message}", "Check the path and its permissions.", refused);
        }
    }
}
