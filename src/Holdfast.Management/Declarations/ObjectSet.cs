using System.Text.Json.Nodes;
using Holdfast.Management.Declarations.Kinds;

namespace Holdfast.Management.Declarations;

/// <summary>The objects of every kind, by name and in their stored order.</summary>
internal sealed class ObjectSet
{
    private readonly Dictionary<ObjectKind, OrderedDictionary<string, JsonObject>> _objects =
        ObjectKind.All.ToDictionary(kind => kind, _ => new OrderedDictionary<string, JsonObject>());

    public OrderedDictionary<string, JsonObject> this[ObjectKind kind] => _objects[kind];

    public OrderedDictionary<string, JsonObject> Of<TKind>()
        where TKind : ObjectKind => this[ObjectKind.All.OfType<TKind>().Single()];

    /// <summary>Returns the set with these objects added or replaced.</summary>
    public ObjectSet With(IEnumerable<ObjectUpdate> updates)
    {
        var next = new ObjectSet();
        foreach (var (kind, objects) in _objects)
            next._objects[kind] = new(objects);
        foreach (var update in updates)
            next[update.Kind][update.Name] = update.After;
        return next;
    }

    public static async Task<ObjectSet> ReadAsync(ConfigurationContext context)
    {
        var set = new ObjectSet();
        foreach (var kind in ObjectKind.All)
        {
            foreach (var (name, value) in await kind.ListAsync(context))
                set[kind][name] = value;
        }

        return set;
    }
}
