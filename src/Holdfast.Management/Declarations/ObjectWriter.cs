using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Configuration;
using Holdfast.Management.Declarations.Kinds;
using Holdfast.Management.Declarations.Shapes;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations;

/// <summary>Writes an object as a document, without its defaults and with references instead of its secrets.</summary>
internal static class ObjectWriter
{
    private const int LongestName = 63;
    private const int HashLength = 8;

    public static string Write(ObjectKind kind, string name, JsonObject stored)
    {
        var value = stored.DeepClone().AsObject();
        foreach (var (key, _) in kind.DefaultsOf(name).Where(entry => !value.ContainsKey(entry.Key)))
            value[key] = null;
        var meaning = Meaning();
        DropDefaults(kind.Shape, value, () => Meaning().SequenceEqual(meaning));
        foreach (var secret in kind.Shape.Secrets)
        {
            if ((string?)secret.In(value) is { } text && secret.Shape.Hides(text))
                secret.Set(value, new JsonObject { [SecretReference.Sealed] = SecretNameOf(kind, name, secret) });
        }

        var document = new YamlMappingNode { { "kind", kind.Name } };
        if (kind.HasNames)
            document.Add("name", DeclarationWriter.Scalar(name));
        foreach (var (key, child) in kind.Shape.Write(value).Children)
            document.Add(key, child);
        return DeclarationWriter.Text(document);

        List<(string, string)> Meaning()
        {
            try
            {
                return [.. kind.Shape.Flatten(kind.Normalize(name, value))];
            }
            catch (HoldfastException)
            {
                return [.. kind.Shape.Flatten(value)]; // Such as a time zone that this node lacks. It keeps its keys.
            }
        }
    }

    /// <summary>
    /// The name under which a file refers to an object's own secret, such as <c>vault-office-password</c>.
    /// </summary>
    public static string SecretNameOf(ObjectKind kind, string name, SecretField secret)
    {
        var full = $"{kind.LabelOf(name)}-{secret.Key}".Replace(' ', '-').Replace('.', '-');
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(full)))[..HashLength];
        return full.Length <= LongestName ? full : full[..(LongestName - HashLength)] + hash;
    }

    // A default is whatever can be left out without changing the meaning.
    private static void DropDefaults(MapShape shape, JsonObject value, Func<bool> meansTheSame)
    {
        foreach (var field in shape.Fields.Where(one => value.ContainsKey(one.JsonName)))
        {
            var child = value[field.JsonName];
            if (!field.IsRequired && value.Remove(field.JsonName))
            {
                if (meansTheSame())
                    continue;
                value[field.JsonName] = child;
            }

            if (field.Shape is MapShape map && child is JsonObject inner)
                DropDefaults(map, inner, meansTheSame);
        }
    }
}
