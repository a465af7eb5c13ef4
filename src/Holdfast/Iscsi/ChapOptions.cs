using System.CommandLine;
using System.Text;
using Holdfast.Blocks.Iscsi;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Iscsi;

/// <summary>The user and secret file of one direction of CHAP.</summary>
internal sealed class ChapOptions(string prefix, string purpose)
{
    // RFC 7143, 9.2.1 requires 96 bits on an unencrypted connection.
    private const int MinSecretBytes = 12;
    private const int MaxBytes = 255;

    private readonly Option<string?> _user = Arguments.Text($"{prefix}-user", $"The CHAP user {purpose}.", "USER");
    private readonly Option<string?> _file = Arguments.Text(
        $"{prefix}-secret-file",
        $"A file with the secret of {prefix}-user: one line of 12 to 255 bytes.",
        "FILE"
    );

    public IEnumerable<Option> Options => [_user, _file];

    public ChapAccount? Read(Invocation run)
    {
        var (user, file) = (run.Get(_user), run.Get(_file));
        if (user is null && file is null)
            return null;
        if (user is null || file is not { Length: > 0 })
            throw new UsageException("chap-invalid", $"{_user.Name} and {_file.Name} must be given together.");
        if (user.Length is 0 or > MaxBytes)
            throw new UsageException("chap-invalid", $"{_user.Name} must have 1 to {MaxBytes} characters.");
        return new(user, ReadSecret(file, run.Surroundings.Logins.GetValueOrDefault(file)?.Password));
    }

    /// <param name="unsealed">The secret that the agent has passed, if the path is a sealed:ID.</param>
    private byte[] ReadSecret(string path, string? unsealed)
    {
        var buffer = new byte[2 * MaxBytes];
        try
        {
            using Stream file = unsealed is null
                ? File.OpenRead(path)
                : new MemoryStream(Encoding.UTF8.GetBytes(unsealed));
            var length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            var secret = buffer.AsSpan(0, length).TrimEnd("\r\n"u8);
            if (secret.Length is >= MinSecretBytes and <= MaxBytes && !secret.Contains((byte)'\n'))
                return secret.ToArray();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new UsageException("chap-invalid", $"{_file.Name} {path} cannot be read: {error.Message}");
        }

        throw new UsageException(
            "chap-invalid",
            $"{_file.Name} {path} must hold one line of {MinSecretBytes} to {MaxBytes} bytes.",
            "Create a secret with: head -c 12 /dev/urandom | base64"
        );
    }
}
