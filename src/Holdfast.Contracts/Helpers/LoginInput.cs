using System.Runtime.CompilerServices;
using System.Text.Json;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Helpers;

/// <summary>
/// How one of the product's own commands is given the logins of its vaults: as the first line of its standard input, which nobody else on the machine can see. A variable says that there is one.
/// A command that the leash starts has no such input, and gets them in the variable itself.
/// </summary>
public static class LoginInput
{
    private const string Variable = SealedPassword.Variable;
    private const string FromInput = "input";
    private const int Longest = 64 * 1024;

    /// <summary>The variables that tell a command that it will be given logins.</summary>
    public static Dictionary<string, string?> EnvironmentFor(IReadOnlyDictionary<string, VaultLogin> logins) => logins.Count > 0 ? new() { [Variable] = FromInput } : [];

    /// <summary>The start of that command's standard input; empty without logins.</summary>
    public static string LineFor(IReadOnlyDictionary<string, VaultLogin> logins) =>
        logins.Count > 0 ? JsonSerializer.Serialize(logins, ApiJson.Default.IReadOnlyDictionaryStringVaultLogin) + "\n" : "";

    /// <summary>Takes what this process was given, and leaves the rest of its input to whoever reads that.</summary>
    public static IReadOnlyDictionary<string, VaultLogin> Take(Func<Stream> openInput)
    {
        var given = Environment.GetEnvironmentVariable(Variable);
        return given is FromInput or ['{', ..] ? Read(given, openInput) : new Dictionary<string, VaultLogin>();
    }

    // Apart, so that a command without logins does not load the serializer.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static IReadOnlyDictionary<string, VaultLogin> Read(string given, Func<Stream> openInput)
    {
        Environment.SetEnvironmentVariable(Variable, null); // Commands that this one starts are given nothing.
        if (given != FromInput) return JsonSerializer.Deserialize(given, ApiJson.Default.IReadOnlyDictionaryStringVaultLogin)!;
        using var input = openInput();
        List<byte> line = [];
        // Byte by byte: what is read too far is lost to the password that may follow.
        for (var next = input.ReadByte(); next is not (-1 or '\n') && line.Count < Longest; next = input.ReadByte()) line.Add((byte)next);
        return line.Count == 0 ? new Dictionary<string, VaultLogin>() : JsonSerializer.Deserialize(line.ToArray(), ApiJson.Default.IReadOnlyDictionaryStringVaultLogin)!;
    }
}
