# Hides the members that every object or record has, and the notebooks' display attribute.
apiRules:
  - exclude:
      uidRegex: ^System\.(Object|ValueType|Exception|Attribute)\.
  - exclude:
      hasAttribute:
        uid: System.Runtime.CompilerServices.CompilerGeneratedAttribute
      uidRegex: \.(Equals|GetHashCode|ToString|Deconstruct|PrintMembers|op_\w+|#ctor)\b
  - exclude:
      uidRegex: \.EqualityContract$
attributeRules:
  - exclude:
      uidRegex: TypeFormatterSource
