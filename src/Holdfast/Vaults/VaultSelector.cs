using System.CommandLine;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Vaults;

/// <summary>The options and variables that select one vault and its password, in their order of precedence.</summary>
internal sealed class VaultSelector(VaultVariables variables)
{
    public required Option<string?> Vault { get; init; }

    public required Option<string?> RepositoryFile { get; init; }

    public required Option<string?> PasswordFile { get; init; }

    public required Option<string?> PasswordCommand { get; init; }

    public void AddTo(Command command)
    {
        foreach (var option in (ReadOnlySpan<Option>)[Vault, RepositoryFile, PasswordFile, PasswordCommand])
            command.Add(option);
    }

    /// <summary>Whether the command line names the vault.</summary>
    public bool IsTyped(Invocation run) => run.Has(Vault) || run.Has(RepositoryFile);

    /// <summary>Returns the vault as it is written, without a password; null if nothing names one.</summary>
    public SelectedVault? FindLocation(Invocation run)
    {
        return Either(Read(run, Vault), Read(run, RepositoryFile))
            ?? Either(Read(run, variables.Vault), null)
            ?? Either(Read(run, variables.Repository), Read(run, variables.RepositoryFile));

        static SelectedVault? Either(Setting? location, Setting? file)
        {
            RefuseBoth(location, file);
            return location is not null ? new(location.Value, location.Name)
                : file is not null ? new(ReadLocation(file), file.Name)
                : null;
        }
    }

    /// <summary>Returns the password source that the command line names, if any.</summary>
    public PasswordSource? FindTypedPassword(Invocation run) =>
        FileOrCommand(run, Read(run, PasswordFile), Read(run, PasswordCommand));

    /// <summary>Returns the password source that the command line or else the environment names, if any.</summary>
    public PasswordSource? FindPassword(Invocation run) =>
        FindTypedPassword(run)
        ?? FileOrCommand(run, Read(run, variables.PasswordFile), null)
        ?? (Read(run, variables.Password) is { } own ? PasswordSource.OfText(own.Name, own.Value) : null)
        ?? FileOrCommand(run, Read(run, variables.ResticPasswordFile), Read(run, variables.ResticPasswordCommand))
        ?? (Read(run, variables.ResticPassword) is { } raw ? PasswordSource.OfRawVariable(raw.Name, raw.Value) : null);

    private static PasswordSource? FileOrCommand(Invocation run, Setting? file, Setting? command)
    {
        RefuseBoth(file, command);
        return file is not null ? PasswordSource.OfFile(run, file.Name, file.Value)
            : command is not null ? PasswordSource.OfCommand(command.Name, command.Value)
            : null;
    }

    private static void RefuseBoth(Setting? first, Setting? second)
    {
        if (first is not null && second is not null)
        {
            throw new UsageException(
                "option-conflict",
                $"{first.Name} cannot be combined with {second.Name}.",
                "Remove one of them."
            );
        }
    }

    private static string ReadLocation(Setting file)
    {
        try
        {
            return File.ReadAllText(file.Value).Trim();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException(
                "repository-file",
                $"Cannot read the file '{file.Value}' from {file.Name}: {error.Message}",
                "Name a readable file that contains the vault's location."
            );
        }
    }

    private static Setting? Read(Invocation run, Option<string?> option) =>
        run.Get(option) is { } value ? new(run.Parsed.GetResult(option)!.IdentifierToken!.Value, value) : null;

    private static Setting? Read(Invocation run, string? variable) =>
        run.Variable(variable) is { } value ? new(variable!, value) : null;

    private sealed record Setting(string Name, string Value);
}
