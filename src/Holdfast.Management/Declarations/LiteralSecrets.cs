using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations;

/// <summary>Finds the secrets that a user wrote into a command, a URL or a variable.</summary>
internal static partial class LiteralSecrets
{
    // The entries of roles.ROLE.resources.RESOURCE.PROPERTY, whose keys are the user's.
    private const int PropertyDepth = 5;

    /// <summary>Returns the document with them masked; null if it has none.</summary>
    public static string? Mask(string document)
    {
        var root = YamlLoader.Load(document)[0].RootNode;
        var found = Find(root, "", 0).Where(one => one.Masked != one.Node.Value).ToList();
        foreach (var (node, masked) in found)
            (node.Value, node.Style) = (masked, ScalarStyle.DoubleQuoted);
        return found.Count == 0 ? null : DeclarationWriter.Text(root);
    }

    public static bool HasSealedReference(string document) => SealedReference().IsMatch(document);

    private static IEnumerable<(YamlScalarNode Node, string Masked)> Find(YamlNode node, string key, int depth) =>
        node switch
        {
            YamlScalarNode { Value: { } text } scalar => [(scalar, SecretText.Mask(text))],
            YamlMappingNode map => map.Children.SelectMany(entry =>
                (depth == PropertyDepth || key == EnvironmentValues.Key)
                && entry.Value is YamlScalarNode { Value: { } text } value
                && SecretText.IsSecret(entry.Key.ToString(), text)
                    ? [(value, SecretText.Masked)]
                    : Find(entry.Value, entry.Key.ToString(), depth + 1)
            ),
            YamlSequenceNode list when key.EndsWith("command", StringComparison.Ordinal) => InCommand(list),
            YamlSequenceNode list => list.Children.SelectMany(item => Find(item, key, depth + 1)),
            _ => [],
        };

    // Readers below administrator also lose the path of every URL, which would spoil too many exports.
    private static IEnumerable<(YamlScalarNode, string)> InCommand(YamlSequenceNode command)
    {
        var arguments = command.Children.OfType<YamlScalarNode>().ToList();
        return arguments.Zip(
            SecretText.MaskArguments([.. arguments.Select(argument => argument.ToString())]),
            (argument, masked) =>
                (argument, masked == SecretText.Masked ? masked : SecretText.Mask(argument.ToString()))
        );
    }

    [GeneratedRegex("sealed:[0-9a-f]{16}")]
    private static partial Regex SealedReference();
}
