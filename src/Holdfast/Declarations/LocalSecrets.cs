using System.Text;
using Holdfast.Cli.CommandLine;
using Holdfast.Configuration;
using Holdfast.Contracts.Secrets;
using Holdfast.Management.Declarations;

namespace Holdfast.Cli.Declarations;

/// <summary>Reads the secrets that configuration files have in local files and environment variables.</summary>
internal static class LocalSecrets
{
    /// <returns>The values, by the key that refers to each.</returns>
    /// <exception cref="HoldfastException">
    /// Code <c>declaration.invalid</c>, with every secret that is missing.
    /// </exception>
    public static Dictionary<string, string> Read(Invocation run, ConfigurationFiles files, ObjectDocuments objects)
    {
        Dictionary<string, string> values = [];
        List<DeclarationProblem> problems = [];
        foreach (var secret in objects.Secrets.Where(one => one.Source != SecretReference.Sealed))
        {
            var (file, line) = files.Locate(secret.Line);
            var (value, problem) =
                secret.Source == SecretReference.File
                    ? ReadFile(Path.Combine(Path.GetDirectoryName(file) ?? "", secret.Name))
                    : (run.Variable(secret.Name), $"the environment variable {secret.Name} is empty or not set.");
            if (string.IsNullOrEmpty(value))
                problems.Add(new(secret.Path, problem, file, line, secret.Column));
            else
                values[secret.Path] = value;
        }

        return problems.Count == 0 ? values : throw DeclarationErrors.Of(problems);
    }

    private static (string? Value, string Problem) ReadFile(string path)
    {
        try
        {
            using var input = File.OpenRead(path);
            var bytes = new byte[SecretValue.MaxBytes + 1];
            var length = input.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            if (length > SecretValue.MaxBytes)
                return (null, $"'{path}' is larger than {SecretValue.MaxBytes >> 10} KiB.");
            var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
            using var reader = new StreamReader(new MemoryStream(bytes, 0, length), utf8);
            return (reader.ReadToEnd().TrimEnd('\r', '\n'), $"'{path}' is empty.");
        }
        catch (DecoderFallbackException)
        {
            return (null, $"'{path}' is not UTF-8 text.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return (null, $"cannot read '{path}': {error.Message}");
        }
    }
}
