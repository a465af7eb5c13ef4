using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Declarations.Shapes;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>
/// A kind of document for something that the management service stores. It only translates: objects are the JSON of
/// the API, and the API's operations store them (ADR 184).
/// </summary>
/// <param name="name">The value of <c>kind</c>.</param>
/// <param name="noun">What messages call it.</param>
internal abstract class ObjectKind(string name, string noun)
{
    /// <summary>Gets the kinds in the order in which they are applied. Each refers only to earlier ones.</summary>
    public static IReadOnlyList<ObjectKind> All { get; } =
    [
        new VaultKind(),
        new ChannelKind(),
        new AlertRuleKind(),
        new ReportKind(),
        new UserKind(),
        new SignInKind(),
        new SettingsKind(),
    ];

    public string Name => name;

    public string Noun => noun;

    /// <summary>
    /// Gets whether there can be several. A kind that exists once has the empty name, and is never pruned.
    /// </summary>
    public virtual bool HasNames => true;

    /// <summary>
    /// Gets whether it is applied before roles and policies. What controls access is applied after them.
    /// </summary>
    public virtual bool PrecedesPolicies => true;

    public MapShape Shape => field ??= new ShapeBuilder(Adjust).Build(Type);

    public abstract JsonTypeInfo Type { get; }

    public string LabelOf(string objectName) => $"{noun} {objectName}".TrimEnd();

    public string PathOf(string objectName) => HasNames ? $"{noun.Replace(' ', '-')}s.{objectName}" : noun;

    public virtual string NormalizeName(string objectName) => objectName;

    /// <summary>Returns the values of omitted keys, where they are not those of the API.</summary>
    public virtual JsonObject DefaultsOf(string objectName) => [];

    /// <summary>Returns a document's JSON as it would be stored.</summary>
    /// <exception cref="HoldfastException">It is invalid.</exception>
    public JsonObject Normalize(string objectName, JsonObject value)
    {
        var merged = DefaultsOf(objectName);
        foreach (var (key, child) in value)
            merged[key] = child?.DeepClone();
        return ToJson(Standardize(merged.Deserialize(Type)!));
    }

    /// <summary>Returns the mistakes that need no cluster, or throws the first.</summary>
    public virtual IEnumerable<PolicyProblem> Validate(string objectName, JsonObject value)
    {
        EntityName.Require(objectName, noun);
        return [];
    }

    /// <summary>Returns the stored objects. A sealed secret is <see cref="SecretField.Unopened"/>.</summary>
    public abstract Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context);

    /// <summary>Whether the product provides it like this, so that it is neither exported nor pruned.</summary>
    public virtual bool IsBuiltIn(string objectName, JsonObject value) => false;

    /// <summary>Puts the values of its sealed secrets into a stored object, and null for a lost one.</summary>
    public virtual Task OpenAsync(string objectName, JsonObject stored, ConfigurationContext context) =>
        Task.CompletedTask;

    /// <summary>Adjusts the keys whose meaning depends on the stored object.</summary>
    public virtual void Complete(JsonObject stored, JsonObject declared) { }

    /// <summary>
    /// Whether a stored secret stays valid. It must not reach another server than it was entered for.
    /// </summary>
    public virtual bool CanKeep(SecretField secret, JsonObject stored, JsonObject declared) => true;

    /// <summary>Throws what saving a changed object would, and changes nothing.</summary>
    /// <param name="after">All objects, once the files are applied.</param>
    public virtual Task CheckAsync(ObjectUpdate update, ObjectSet after, ConfigurationContext context) =>
        Task.CompletedTask;

    /// <summary>Whether it must be saved before the other objects of its kind.</summary>
    public virtual bool GoesFirst(ObjectUpdate update) => false;

    public abstract Task SaveAsync(ObjectUpdate update, ConfigurationContext context);

    public virtual Task DeleteAsync(string objectName, ConfigurationContext context) =>
        throw new NotSupportedException($"A {noun} document cannot be deleted.");

    protected static HoldfastException Invalid(string jsonPath, string message) =>
        new(ErrorKind.Invalid, "declaration.invalid", message, details: new(InvalidKeys: [new(jsonPath, message)]));

    /// <summary>Removes or changes a key that is derived from <see cref="Type"/>.</summary>
    protected abstract ShapeField? Adjust(string jsonPath, ShapeField field);

    /// <summary>Spells a value of <see cref="Type"/> as its operation would store it.</summary>
    protected virtual object Standardize(object value) => value;

    protected JsonObject ToJson(object value) => JsonSerializer.SerializeToNode(value, Type)!.AsObject();
}
