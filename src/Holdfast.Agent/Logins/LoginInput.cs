using System.Diagnostics;
using System.Text.Json;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Logins;

/// <summary>
/// How one of the product's own commands is given the logins of its vaults: as the first line of its standard input, which nobody else on the machine can see. A variable says that there is one.
/// </summary>
public static class LoginInput
{
    private const string Variable = "HOLDFAST_LOGINS";
    private const string FromInput = "input";
    private const int Longest = 64 * 1024;

    /// <summary>Says to a command that is about to start that it will be given logins.</summary>
    public static void Announce(ProcessStartInfo start, IReadOnlyDictionary<string, VaultLogin> logins)
    {
        if (logins.Count > 0) start.Environment[Variable] = FromInput;
    }

    /// <summary>Gives them to the command, before anything else that it reads.</summary>
    public static async Task GiveAsync(Process command, IReadOnlyDictionary<string, VaultLogin> logins, CancellationToken cancellationToken)
    {
        if (logins.Count > 0) await command.StandardInput.WriteLineAsync(JsonSerializer.Serialize(logins, ApiJson.Default.IReadOnlyDictionaryStringVaultLogin).AsMemory(), cancellationToken);
    }

    /// <summary>Takes what this process was given, and leaves the rest of its input to whoever reads that.</summary>
    public static IReadOnlyDictionary<string, VaultLogin> Take(Func<Stream> openInput)
    {
        if (Environment.GetEnvironmentVariable(Variable) != FromInput) return new Dictionary<string, VaultLogin>();
        Environment.SetEnvironmentVariable(Variable, null); // Commands that this one starts are given nothing.
        using var input = openInput();
        List<byte> line = [];
        // Byte by byte: what is read too far is lost to the password that may follow.
        for (var next = input.ReadByte(); next is not (-1 or '\n') && line.Count < Longest; next = input.ReadByte()) line.Add((byte)next);
        return line.Count == 0 ? new Dictionary<string, VaultLogin>() : JsonSerializer.Deserialize(line.ToArray(), ApiJson.Default.IReadOnlyDictionaryStringVaultLogin)!;
    }
}
