flags:
  days:
    state: ENABLED
    variants: { few: 07, many: 30 }
    defaultVariant: few
    targeting:
      if: [{ in: [{ var: month }, [06, 07]] }, many, few]
