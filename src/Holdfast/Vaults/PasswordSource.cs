using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Crypto;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>Where a vault's password comes from.</summary>
/// <param name="origin">The option or variable, for messages.</param>
internal sealed class PasswordSource(string origin, Func<CancellationToken, Task<VaultPassword>> read)
{
    public string Origin => origin;

    /// <summary>Gets the value for a role's <c>password-file</c>: an absolute path or a sealed password's reference.</summary>
    public string? Reference => File is null || SealedPassword.IsReference(File) ? File : Path.GetFullPath(File);

    private string? File { get; init; }

    public static PasswordSource OfFile(Invocation run, string origin, string file) =>
        new(origin, _ => Task.FromResult(PasswordFiles.Read(file, run.Surroundings.Logins))) { File = file };

    public static PasswordSource OfSealed(string origin, string reference, string password) =>
        new(origin, _ => Task.FromResult(new VaultPassword(password))) { File = reference };

    public static PasswordSource OfCommand(string origin, string command) =>
        new(origin, cancellationToken => PasswordCommand.RunAsync(origin, command, cancellationToken));

    public static PasswordSource OfText(string origin, string text) =>
        new(origin, _ => Task.FromResult(new VaultPassword(text)));

    /// <summary>The exact bytes of a variable, as restic uses them, even if they are not UTF-8.</summary>
    public static PasswordSource OfRawVariable(string name, string decoded) =>
        new(name, _ => Task.FromResult(VaultPassword.FromBytes(RawArguments.BytesOfVariable(name, decoded))));

    public Task<VaultPassword> ReadAsync(CancellationToken cancellationToken) => read(cancellationToken);
}
