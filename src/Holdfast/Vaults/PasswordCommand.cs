using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Processes;
using Holdfast.Vault.Crypto;

namespace Holdfast.Cli.Vaults;

/// <summary>Runs a command that prints a vault's password.</summary>
internal static class PasswordCommand
{
    private const int MaxBytes = 64 * 1024;

    /// <param name="origin">The option or variable that has the command.</param>
    /// <exception cref="HoldfastException"><c>vault.password-command</c>.</exception>
    public static async Task<VaultPassword> RunAsync(string origin, string command, CancellationToken cancellationToken)
    {
        if (Split(command) is not [var program, ..] words)
            throw Failure(origin, "it is empty or has an unclosed quote");

        // env searches PATH as a shell does. The input is closed, because ours may be the data to back up.
        using var process = ChildProcess.Start(new("/usr/bin/env", ["--", .. words]), inheritError: true);
        process.StandardInput.Close();
        var buffer = GC.AllocateUninitializedArray<byte>(MaxBytes + 1, pinned: true);
        try
        {
            var length = await process
                .StandardOutput.BaseStream.ReadAtLeastAsync(buffer, buffer.Length, false, cancellationToken)
                .AsTask()
                .WaitAsync(cancellationToken);

            // Only the program is named: its arguments may be the password.
            if (length > MaxBytes)
                throw Failure(origin, $"'{program}' printed more than 64 KiB");
            await process.WaitForExitAsync(cancellationToken);
            if (process.ExitCode != 0)
                throw Failure(origin, $"'{program}' exited with code {process.ExitCode}");
            var password = VaultPassword.FromCommandOutput(buffer.AsSpan(0, length));
            return password.IsEmpty ? throw Failure(origin, $"'{program}' printed no password") : password;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(buffer);
        }
    }

    /// <summary>Splits a command into words by restic's rules. Returns null if a quote is not closed.</summary>
    /// <remarks>
    /// The rules differ from a shell's, and so could the password: a quote always ends a word, empty words are dropped,
    /// and a backslash separates words outside quotes and is kept inside them.
    /// </remarks>
    public static List<string>? Split(string command)
    {
        List<string> words = [];
        var word = new StringBuilder();
        char? openQuote = null;
        var isEscaped = false;
        foreach (var character in command)
        {
            var isQuote = !isEscaped && (openQuote is null ? character is '"' or '\'' : character == openQuote);
            isEscaped = character == '\\';
            if (isQuote)
                openQuote = openQuote is null ? character : null;

            if (isQuote || (openQuote is null && (isEscaped || char.IsWhiteSpace(character))))
                EndWord();
            else
                word.Append(character);
        }

        EndWord();
        return openQuote is null ? words : null;

        void EndWord()
        {
            if (word.Length > 0)
                words.Add(word.ToString());
            word.Clear();
        }
    }

    private static HoldfastException Failure(string origin, string cause) =>
        new(
            ErrorKind.Invalid,
            "vault.password-command",
            $"The password command in {origin} failed: {cause}.",
            "Run it manually to find the cause. No shell is involved, so put a pipeline in sh -c '...'."
        );
}
