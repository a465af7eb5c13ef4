// An ESLint rule. It knows the server's prose by its field names, and follows it through the variables of one file.
const prose = /^((message|reason|sentence|hint|warning|note|blocker|problem)s?|detail|because|why|sentenceOf)$/;
const proseField = /^(error|found|evidence)$/;
const searches = /^(includes|startsWith|endsWith|indexOf|lastIndexOf|match|matchAll|search|split|replace|replaceAll)$/;

export default {
  meta: { messages: { matched: 'Do not match on message text. Read the error code or a typed field (ADR 135).' } },
  create(context) {
    /** The initializer of a variable, or the list that a loop or a callback takes it from. */
    function originOf(identifier) {
      let scope = context.sourceCode.getScope(identifier);
      while (scope && !scope.set.has(identifier.name)) scope = scope.upper;
      const { type, node, name } = scope?.set.get(identifier.name).defs[0] ?? {};
      if (name?.parent.type === 'Property') return name.parent.key;
      if (type === 'Variable') return node.init ?? node.parent.parent.right;
      return type === 'Parameter' ? node.parent.callee?.object : null;
    }

    function isProse(node, seen = new Set()) {
      if (!node || seen.has(node)) return false;
      seen.add(node);
      const any = (...nodes) => nodes.some((one) => isProse(one, seen));
      if (node.type === 'Identifier') return prose.test(node.name) || any(originOf(node));
      if (node.type === 'MemberExpression')
        return node.computed ? any(node.object) : prose.test(node.property.name) || proseField.test(node.property.name);
      if (node.type === 'CallExpression') return any(node.callee.object ?? node.callee, ...node.arguments);
      const { expression, argument, left, right, consequent, alternate, expressions = [] } = node;
      return any(expression, argument, left, right, consequent, alternate, ...expressions);
    }

    const check = (node, text) => isProse(text) && context.report({ node, messageId: 'matched' });
    return {
      [`CallExpression[callee.property.name=${searches}]`]: (node) => check(node, node.callee.object),
      'CallExpression[callee.property.name=/^(test|exec)$/]': (node) => check(node, node.arguments[0]),
      'BinaryExpression[operator=/^[!=]=/][right.value=/[ .]/]': (node) => check(node, node.left),
      'SwitchCase[test.value=/[ .]/]': (node) => check(node, node.parent.discriminant),
    };
  },
};
